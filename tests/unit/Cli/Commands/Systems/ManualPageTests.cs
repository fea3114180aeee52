using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Systems;

namespace Orchestrator.Tests.Unit.Cli.Commands.Systems;

public sealed class ManualPageTests
{
    [Fact]
    public void A_page_shows_usage_flags_and_related_pages()
    {
        var add = new Command("add", ".hidden files\\too")
        {
            Flags.Text("--name", "The well-known name", "text", "-n"), Flags.Switch("--all", "Everything"), Flags.One("FILE"),
        };
        var pages = ManualPage.Build(new RootCommand("Keeps files.") { Flags.Group("file", "Manage files", add) }, "1.2")
            .ToDictionary(p => p.FileName, p => p.Text, StringComparer.Ordinal);
        Assert.Equal(["orch-file-add.1", "orch-file.1", "orch.1"], pages.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(
            """
            .TH "ORCH-FILE-ADD" 1 "" "orch 1.2"
            .SH NAME
            orch\-file\-add \- \&.hidden files\etoo
            .SH SYNOPSIS
            .B orch file add [OPTIONS] FILE
            .SH OPTIONS
            .TP
            \fB\-\-all\fR
            Everything
            .TP
            \fB\-n\fR, \fB\-\-name\fR \fItext\fR
            The well\-known name
            .SH SEE ALSO
            .BR orch (1),
            .BR orch\-file (1)

            """,
            pages["orch-file-add.1"]);
    }

    [Fact]
    public async Task Every_command_has_a_page()
    {
        var folder = Directory.CreateTempSubdirectory("orch-manual-");
        try
        {
            Assert.Equal(0, (await Run.OrchAsync(["system", "manual", folder.FullName])).Code);
            Assert.Contains("\\-\\-replicas",
                await File.ReadAllTextAsync(Path.Combine(folder.FullName, "orch-service-create.1"), TestContext.Current.CancellationToken),
                StringComparison.Ordinal);
            Assert.All(CommandTable.Names, name => Assert.True(File.Exists(Path.Combine(folder.FullName, $"orch-{name}.1")), name));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
