using System.Diagnostics;
using System.Globalization;
using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The choice of <c>scripts/test/choose</c>, and its tables.</summary>
public sealed partial class AcceptanceChoiceTests
{
    private const string Turn = "19";

    private static readonly string[] Tests =
    [
        "Manual.PageTests.Core", "New.NewTests.Unnamed", "Routes.SupervisionTests.Cheap", "Routes.RenewalTests.Dear",
        "Trace.TraceTests.Other", "Volumes.RebootTests.Other",
    ];

    [Fact]
    public async Task The_budget_cuts_only_the_dearest_tests_of_the_changed_subjects()
    {
        var free = await ChooseAsync("gate", Turn, "0", "src/Proxy/ProxyHost.cs");
        var enough = free.Values.Where(test => test.Group == "core").Sum(test => test.Seconds) + free[Tests[2]].Seconds;

        var tight = await ChooseAsync("gate", Turn, $"{enough}", "src/Proxy/ProxyHost.cs");
        var ample = await ChooseAsync("gate", Turn, "9999", "src/Proxy/ProxyHost.cs", "tests/acceptance/Trace/TraceTests.cs");

        Assert.Equal("core core left left left left", Groups(free));
        Assert.Equal("core core changed left left left", Groups(tight));
        Assert.Equal("core core changed changed changed left", Groups(ample));
    }

    [Fact]
    public async Task The_rotation_reaches_every_test_once_in_28_turns_without_any_budget()
    {
        var reached = new List<string>();
        for (var turn = 1; turn <= 28; turn++)
        {
            var chosen = await ChooseAsync("gate", $"{turn}", "0");
            reached.AddRange(Tests.Where(test => chosen[test].Group == "rotation"));
        }

        Assert.Equal(Tests[2..].Order(StringComparer.Ordinal), reached.Order(StringComparer.Ordinal));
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

    [Fact]
    public void Every_subject_exists() =>
        Assert.DoesNotContain(QuickTableTests.Read("subjects.txt"), row => !Path.Exists(Checkout.At(row[0])));

    private static string Groups(Dictionary<string, (string Group, int Seconds)> chosen) =>
        string.Join(' ', Tests.Select(test => chosen[test].Group));

    private static async Task<Dictionary<string, (string Group, int Seconds)>> ChooseAsync(params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(Checkout.At("scripts/test/choose"), arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, UseShellExecute = false,
        })!;
        await process.StandardInput.WriteLineAsync(string.Join('\n', Tests));
        process.StandardInput.Close();
        var output = await process.StandardOutput.ReadToEndAsync();
        return output.TrimEnd().Split('\n').Select(line => line.Split(' '))
            .ToDictionary(words => words[2], words => (words[0], int.Parse(words[1], CultureInfo.InvariantCulture)));
    }

    [GeneratedRegex(@"public (async )?(Task|void) (?<name>\w+)\(", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Method();
}
