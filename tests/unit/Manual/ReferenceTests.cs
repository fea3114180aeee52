namespace Orchestrator.Tests.Unit.Manual;

/// <summary>These pages in <c>docs/reference</c> are generated from the code, and checked in.</summary>
public sealed class ReferenceTests
{
    internal const string WriteCommand = "ORCH_REFERENCE=write ./test unit '*.ReferenceTests'";

    private static readonly string Root = Checkout.At("docs/reference");

    private static bool Writes => Environment.GetEnvironmentVariable("ORCH_REFERENCE") == "write";

    [Fact]
    public void The_index_of_commands_is_up_to_date() => AssertUpToDate("commands.md", CommandPages.BuildIndex());

    /// <summary><c>scripts/site</c> gets the pages from this test, in the directory that <c>ORCH_SITE_REFERENCE</c> names.</summary>
    [Fact]
    public void The_sites_pages_of_commands_describe_a_shared_flag_once()
    {
        var pages = CommandPages.BuildSite();
        var rows = pages.Where(page => page.Key != "commands.md").SelectMany(page => page.Value.Split('\n'))
            .Where(line => line.StartsWith("| `-", StringComparison.Ordinal));
        Assert.Distinct(rows, StringComparer.Ordinal);
        Assert.Contains("As in [`orch service create`](service.md#", pages["commands/service.md"], StringComparison.Ordinal);
        if (Environment.GetEnvironmentVariable("ORCH_SITE_REFERENCE") is not { } site)
            return;
        Directory.CreateDirectory(Path.Combine(site, "commands"));
        foreach (var (page, text) in pages)
            File.WriteAllText(Path.Combine(site, page), text);
    }

    [Fact]
    public void The_page_of_daemon_settings_is_up_to_date() =>
        AssertUpToDate("daemon.md", DaemonPage.Build(File.ReadAllText(Path.Combine(Root, "daemon.md"))));

    [Fact]
    public void The_page_of_problems_is_up_to_date() => AssertUpToDate("problems.md", ProblemPage.Build());

    private static void AssertUpToDate(string page, string text)
    {
        var (path, expected) = (Path.Combine(Root, page), text.TrimEnd('\n') + '\n');
        if (Writes)
            File.WriteAllText(path, expected);
        var isUpToDate = File.Exists(path) && File.ReadAllText(path) == expected;
        Assert.True(isUpToDate, $"docs/reference differs from the code in {page}. Run: {WriteCommand}");
    }
}
