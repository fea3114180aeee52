using Orchestrator.Cli.Output;

namespace Orchestrator.Tests.Unit.Cli.Output;

public sealed class ErrorTextTests
{
    [Theory]
    [InlineData("web.1: task: non-zero exit (3) (3 times)", "web.1: the program exited with code 3 (3 times)")]
    [InlineData("task: non-zero exit (139)", "the program exited with code 139 (SIGSEGV)")]
    [InlineData("task: non-zero exit (137): out of memory, the limit was reached", "out of memory: killed at its memory limit")]
    [InlineData(
        "OCI runtime exec failed: exec failed: unable to start container process: "
        + "exec: \"sh\": executable file not found in $PATH: unknown",
        "the image has no program \"sh\"")]
    [InlineData("exec: \"/no/such\": stat /no/such: no such file or directory", "the image has no program \"/no/such\"")]
    [InlineData(
        "unhealthy container: the health check needs curl, which is not in the image",
        "the health check needs curl, which is not in the image")]
    [InlineData("unhealthy container: connection refused", "unhealthy container: connection refused")]
    [InlineData("no suitable node (1 node not available (drained); a == b)", "no suitable node: 1 node not available (drained); a == b")]
    [InlineData(
        "No such image: r.lab/helo:1 (no manager has it; registry r.lab at https://r.lab/ cannot be reached: timeout) (4 times)",
        "no manager has the image r.lab/helo:1, and registry r.lab cannot be reached: timeout (4 times)")]
    [InlineData("web: update paused due to failure or early termination of task 0a1b: no space", "web: update paused: no space")]
    [InlineData(
        "web.1: invalid mount config for type \"bind\": bind source path does not exist: /srv/my site (2 times)",
        "web.1: the node has no /srv/my site, the source of a bind mount (2 times)")]
    [InlineData("Error response from daemon: service web not found", "Error: service web not found")]
    [InlineData(
        "registry r:5000 at https://r:5000/ cannot be reached: refused; registry r:5000 at http://r:5000/ cannot be reached: refused",
        "registry r:5000 cannot be reached: refused")]
    [InlineData("db.1: task: the exit code is unknown", "db.1: the exit code is unknown")]
    [InlineData("the disk is full", "the disk is full")]
    public void An_error_begins_with_its_cause_and_gives_it_once(string error, string shown) =>
        Assert.Equal(shown, ErrorText.Simplify(error));

    [Fact]
    public void Lines_end_between_words_but_not_inside_a_command() => Assert.Equal(
        ["web is DOWN (0/1). Go back:", "orch service rollback shop_web,", "or with all services:", "orch stack rollback shop"],
        WordWrap.Lines("web is DOWN (0/1). Go back: orch service rollback shop_web, or with all services: orch stack rollback shop", 30));
}
