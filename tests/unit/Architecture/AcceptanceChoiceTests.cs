using System.Diagnostics;
using System.Globalization;
using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The choice of <c>scripts/test/choose</c>, and its tables.</summary>
public sealed partial class AcceptanceChoiceTests
{
    private const string Proxy = "src/Proxy/ProxyHost.cs", Tracing = "src/Daemon/Tracing/NetworkChecker.cs";

    private static readonly string[] Tests =
    [
        "Apps.FolderTests.Core", "New.NewTests.Unnamed", "Routes.SupervisionTests.Short", "Routes.RenewalTests.Long",
        "Trace.TraceTests.Other", "Volumes.RebootTests.Other",
    ];

    [Fact]
    public async Task The_core_takes_nothing_from_the_budget_of_the_changed_subjects()
    {
        Assert.Equal("core core left left left left", Groups(await ChooseAsync("gate", "0", Proxy)));
        Assert.Equal("core core changed left left left", Groups(await ChooseAsync("gate", await BudgetForAsync(2), Proxy)));
    }

    [Fact]
    public async Task Only_the_tests_of_changed_subjects_join_the_core()
    {
        Assert.Equal("core core left left left left", Groups(await ChooseAsync("gate", "9999")));
        Assert.Equal("core core changed changed left left", Groups(await ChooseAsync("gate", "9999", Proxy)));
    }

    [Theory]
    [InlineData("tests/acceptance/Routes/RenewalTests.cs", "core core left changed left left")]
    [InlineData("tests/acceptance/Routes/Scripts/RenewalTests.cs", "core core changed changed left left")]
    [InlineData("tests/acceptance/Acceptance.csproj", "core core left left left left")]
    public async Task A_changed_test_chooses_its_class_and_any_other_file_its_folder(string path, string groups) =>
        Assert.Equal(groups, Groups(await ChooseAsync("gate", "9999", path)));

    [Fact]
    public async Task Every_changed_subject_gets_a_test_before_any_gets_its_second() =>
        Assert.Equal("core core changed left changed left", Groups(await ChooseAsync("gate", await BudgetForAsync(2, 3), Proxy, Tracing)));

    [Fact]
    public async Task The_newest_change_comes_first()
    {
        var budget = await BudgetForAsync(4);

        Assert.Equal("core core left left changed left", Groups(await ChooseAsync("gate", budget, Tracing, Proxy)));
        Assert.Equal("core core changed left left left", Groups(await ChooseAsync("gate", budget, Proxy, Tracing)));
    }

    [Fact]
    public async Task A_serial_test_takes_four_times_its_seconds_from_the_budget()
    {
        const string Serial = "Upgrade.UpgradeTests.Serial", Changed = "tests/acceptance/Upgrade/UpgradeTests.cs";
        var seconds = (await ChooseAmongAsync([Serial], "shards", "1"))[Serial].Seconds;

        Assert.Equal("left", (await ChooseAmongAsync([Serial], "gate", $"{(4 * seconds) - 1}", Changed))[Serial].Group);
        Assert.Equal("changed", (await ChooseAmongAsync([Serial], "gate", $"{4 * seconds}", Changed))[Serial].Group);
    }

    [Fact]
    public async Task The_first_shard_has_the_core_and_the_others_divide_the_rest()
    {
        Assert.Equal("1 1 1 1 1 1", Groups(await ChooseAsync("shards", "1")));
        Assert.Matches("^1 1 (?=.*2)(?=.*3)[23 ]+$", Groups(await ChooseAsync("shards", "3")));
    }

    [Fact]
    public void Every_pattern_matches_a_test_or_a_class()
    {
        var root = Checkout.At("tests/acceptance");
        var names = new List<string>();
        foreach (var file in Directory.EnumerateFiles(root, "*Tests.cs", SearchOption.AllDirectories))
        {
            var type = Path.GetRelativePath(root, file)[..^".cs".Length].Replace('/', '.');
            names.AddRange([type, .. Method().Matches(File.ReadAllText(file)).Select(method => $"{type}.{method.Groups["name"].Value}")]);
        }

        var patterns = QuickTableTests.Read("acceptance.txt").Select(row => row[2])
            .Concat(QuickTableTests.Read("subjects.txt").SelectMany(row => row[1..]));
        Assert.DoesNotContain(patterns, pattern => !names.Exists(name => FileSystemName.MatchesSimpleExpression(pattern, name)));
    }

    /// <summary>The last line that matches a path counts, so a folder's line must stand above those of its subfolders.</summary>
    [Fact]
    public void No_subject_is_hidden_by_a_later_one()
    {
        var prefixes = QuickTableTests.Read("subjects.txt").Select(row => row[0]).ToArray();

        Assert.DoesNotContain(
            prefixes.Index(), row => prefixes[(row.Index + 1)..].Any(later => row.Item.StartsWith(later, StringComparison.Ordinal)));
    }

    [Fact]
    public void Every_subject_exists() =>
        Assert.DoesNotContain(QuickTableTests.Read("subjects.txt"), row => !Path.Exists(Checkout.At(row[0])));

    /// <summary>The sum of the seconds of the tests at these positions of <see cref="Tests"/>.</summary>
    private static async Task<string> BudgetForAsync(params int[] positions)
    {
        var described = await ChooseAsync("shards", "1");
        return $"{positions.Sum(position => described[Tests[position]].Seconds)}";
    }

    private static string Groups(Dictionary<string, (string Group, int Seconds)> chosen) =>
        string.Join(' ', Tests.Select(test => chosen[test].Group));

    private static Task<Dictionary<string, (string Group, int Seconds)>> ChooseAsync(params string[] arguments) =>
        ChooseAmongAsync(Tests, arguments);

    private static async Task<Dictionary<string, (string Group, int Seconds)>> ChooseAmongAsync(string[] tests, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(Checkout.At("scripts/test/choose"), arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, UseShellExecute = false,
        })!;
        await process.StandardInput.WriteLineAsync(string.Join('\n', tests));
        process.StandardInput.Close();
        var output = await process.StandardOutput.ReadToEndAsync();
        return output.TrimEnd().Split('\n').Select(line => line.Split(' '))
            .ToDictionary(words => words[2], words => (words[0], int.Parse(words[1], CultureInfo.InvariantCulture)));
    }

    [GeneratedRegex(@"public (async )?(Task|void) (?<name>\w+)\(", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Method();
}
