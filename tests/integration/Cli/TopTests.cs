using static Orchestrator.Tests.Support.Terminal;

namespace Orchestrator.Tests.Integration.Cli;

public sealed class TopTests
{
    [Fact]
    public async Task A_cluster_and_a_log_are_followed_at_a_terminal_that_is_itself_again_afterwards()
    {
        await using var host = await CliHost.StartAsync();
        (await host.OrchAsync(
            "service", "create", "--name", "web", "--stop-grace-period", "0s", "busybox", "sh", "-c", "echo from in''side; sleep 1000"))
            .Succeeded();

        var top = await Terminal.RunAsync(
            [.. host.Client("orch"), "top"],
            Expect("1/1 tasks running"), Expect("SERVICES (1)"), Type("\t"), Expect("> web"), Type("l"), Expect("from inside"),
            Resize(24, 80), Expect("Log of web"), Type("\e"), Expect("1/1 tasks running"), Type("q"));

        Assert.True(top.ExitCode == 0, $"{top}");
        Assert.EndsWith("\e[?7h\e[?25h\e[?1049l", top.Output.TrimEnd(), StringComparison.Ordinal);
    }
}
