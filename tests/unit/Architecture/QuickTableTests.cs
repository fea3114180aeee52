using System.Diagnostics;
using System.IO.Enumeration;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The tables and lists by which <c>./test</c> chooses tests follow the folders and classes that exist.</summary>
public sealed class QuickTableTests
{
    private static readonly string[][] Rows = Read("quick.txt");

    [Fact]
    public void Every_source_file_has_a_row() => Assert.DoesNotContain(
        Checkout.Sources(), source => !Rows.Any(row => source.StartsWith(Checkout.At(row[0]), StringComparison.Ordinal)));

    [Fact]
    public void Every_row_names_a_directory_that_no_earlier_row_covers() => Assert.Empty(
        from row in Rows.Index()
        let prefix = row.Item[0]
        where !Directory.Exists(Checkout.At(prefix)) || Rows[..row.Index].Any(r => prefix.StartsWith(r[0], StringComparison.Ordinal))
        select prefix);

    [Fact]
    public void Every_pattern_matches_a_class() =>
        AssertFilters([.. Rows.SelectMany(row => row[1..]).Where(pattern => pattern != "simulation")]);

    [Theory]
    [InlineData("client_classes")]
    [InlineData("release_classes")]
    [InlineData("sample_classes")]
    public async Task Every_pattern_of_a_function_matches_a_class(string function)
    {
        using var bash = Process.Start(new ProcessStartInfo("bash", ["-c", $"root=.; . scripts/test/selection.sh; {function}"])
        {
            WorkingDirectory = Checkout.At(""), RedirectStandardOutput = true, UseShellExecute = false,
        })!;
        var output = await bash.StandardOutput.ReadToEndAsync();
        AssertFilters(output.Replace("Orchestrator.Tests.Integration.", "", StringComparison.Ordinal).TrimEnd().Split('\n'));
    }

    internal static string[][] Read(string table) =>
    [
        .. File.ReadLines(Checkout.At($"scripts/test/{table}")).Where(line => line is [not '#', ..])
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)),
    ];

    /// <summary>A pattern follows the suite's namespace in a filter of xunit, which takes a wildcard only at a filter's ends.</summary>
    private static void AssertFilters(string[] patterns)
    {
        var root = Checkout.At("tests/integration");
        var classes = Directory.EnumerateFiles(root, "*Tests.cs", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(root, file)[..^".cs".Length].Replace('/', '.')).ToList();

        Assert.DoesNotContain(patterns, pattern => pattern.TrimEnd('*').Contains('*', StringComparison.Ordinal));
        Assert.DoesNotContain(patterns, pattern => !classes.Exists(name => FileSystemName.MatchesSimpleExpression(pattern, name)));
    }
}
