using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The tables of the design pages promise only what a test checks.</summary>
public sealed partial class DesignTableTests
{
    [Fact]
    public void Every_row_of_the_threat_model_names_tests_that_exist()
    {
        var rows = File.ReadLines(Checkout.At("src/Shared/Security/README.md"))
            .SkipWhile(line => line != "| who | may | may not | tests |").Skip(2)
            .TakeWhile(line => line.StartsWith('|')).Select(line => line.Split('|')).ToList();

        Assert.NotEmpty(rows);
        Assert.All(rows, cells => Assert.Matches(Test(), cells[4]));
        Assert.Empty(ListMissing(rows.Select(cells => cells[4])));
    }

    [Fact]
    public void Every_cell_of_the_table_of_events_names_tests_that_exist_or_a_reason()
    {
        var lines = File.ReadAllLines(Checkout.At("tests/simulation/Events/README.md"));
        var rows = lines.SkipWhile(line => !line.StartsWith("| feature |", StringComparison.Ordinal)).Skip(2)
            .TakeWhile(line => line.StartsWith('|')).Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries));
        var tests = rows.SelectMany(cells => cells.Skip(1)).SelectMany(cell => cell.Split(' ')).Distinct()
            .Where(mark => mark != "S" && !Array.Exists(lines, line => line.StartsWith($"- **{mark}.**", StringComparison.Ordinal)))
            .Select(mark => Assert.Single(lines, line => line.StartsWith($"{mark}. `", StringComparison.Ordinal))).ToList();

        Assert.NotEmpty(tests);
        Assert.Empty(ListMissing(tests));
    }

    private static IEnumerable<string> ListMissing(IEnumerable<string> texts)
    {
        var files = Directory.EnumerateFiles(Checkout.At("tests"), "*Tests.cs", SearchOption.AllDirectories)
            .ToLookup(Path.GetFileNameWithoutExtension, StringComparer.Ordinal);
        return from text in texts
               from Match test in Test().Matches(text)
               where !files[test.Groups["class"].Value].Any(file => HasTest(File.ReadAllText(file), test.Groups["method"].Value))
               select test.Value;
    }

    /// <param name="method">Empty: any test.</param>
    private static bool HasTest(string source, string method) =>
        Method().Matches(source).Any(found => method.Length == 0 || found.Groups["name"].Value == method);

    [GeneratedRegex(@"`(?<class>\w+)(\.(?<method>\w+))?`", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Test();

    [GeneratedRegex(@"public (async )?(void|Task) (?<name>\w+_\w+)\(", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Method();
}
