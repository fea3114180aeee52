using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The table in docs/design/threat-model.md promises only what a test checks.</summary>
public sealed partial class ThreatModelTests
{
    [Fact]
    public void Every_row_of_the_threat_model_names_tests_that_exist()
    {
        var rows = File.ReadLines(Checkout.At("docs/design/threat-model.md"))
            .SkipWhile(line => line != "| who | may | may not | tests |").Skip(2)
            .TakeWhile(line => line.StartsWith('|')).Select(line => line.Split('|')).ToList();
        var files = Directory.EnumerateFiles(Checkout.At("tests"), "*Tests.cs", SearchOption.AllDirectories)
            .ToLookup(Path.GetFileNameWithoutExtension, StringComparer.Ordinal);

        Assert.NotEmpty(rows);
        Assert.All(rows, cells => Assert.Matches(Test(), cells[4]));
        Assert.Empty(
            from cells in rows
            from Match test in Test().Matches(cells[4])
            where !files[test.Groups["class"].Value].Any(file => HasTest(File.ReadAllText(file), test.Groups["method"].Value))
            select test.Value);
    }

    /// <param name="method">Empty: any test.</param>
    private static bool HasTest(string source, string method) =>
        Method().Matches(source).Any(found => method.Length == 0 || found.Groups["name"].Value == method);

    [GeneratedRegex(@"`(?<class>\w+)(\.(?<method>\w+))?`", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Test();

    [GeneratedRegex(@"public (async )?(void|Task) (?<name>\w+_\w+)\(", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Method();
}
