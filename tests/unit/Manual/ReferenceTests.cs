namespace Orchestrator.Tests.Unit.Manual;

/// <summary>The pages in <c>docs/reference</c> are generated from the code, and checked in.</summary>
public sealed class ReferenceTests
{
    internal const string WriteCommand = "ORCH_REFERENCE=write ./test unit '*.ReferenceTests'";

    private static readonly string Root = Checkout.At("docs/reference");

    private static bool Writes => Environment.GetEnvironmentVariable("ORCH_REFERENCE") == "write";

    [Fact]
    public void The_pages_of_commands_are_up_to_date()
    {
        var pages = CommandPages.Build();
        var removed = new DirectoryInfo(Path.Combine(Root, "commands")).GetFiles()
            .Where(file => !pages.ContainsKey($"commands/{file.Name}")).ToList();
        if (Writes)
            removed.ForEach(file => file.Delete());
        else
            AssertNoneIsStale(removed.Select(file => $"commands/{file.Name}"));
        AssertNoneIsStale(pages.Where(page => !Compare(page.Key, page.Value)).Select(page => page.Key));
    }

    [Fact]
    public void The_page_of_stack_keys_is_up_to_date() => AssertUpToDate("stack-file.md", StackKeyPage.Build());

    [Fact]
    public void The_page_of_differences_from_Compose_is_up_to_date() => AssertUpToDate("compose-differences.md", DifferencePage.Build());

    [Fact]
    public void The_page_of_daemon_settings_is_up_to_date() => AssertUpToDate("daemon.md", DaemonPage.Build());

    [Fact]
    public void The_page_of_problems_is_up_to_date() => AssertUpToDate("problems.md", ProblemPage.Build());

    private static void AssertUpToDate(string page, string text) => AssertNoneIsStale(Compare(page, text) ? [] : [page]);

    private static void AssertNoneIsStale(IEnumerable<string> pages)
    {
        var stale = string.Join(", ", pages);
        Assert.True(stale.Length == 0, $"docs/reference differs from the code in {stale}. Run: {WriteCommand}");
    }

    /// <summary>Whether the page has this text, after writing it if that was asked for.</summary>
    private static bool Compare(string page, string text)
    {
        var (path, expected) = (Path.Combine(Root, page), text.TrimEnd('\n') + '\n');
        if (Writes)
            File.WriteAllText(path, expected);
        return File.Exists(path) && File.ReadAllText(path) == expected;
    }
}
