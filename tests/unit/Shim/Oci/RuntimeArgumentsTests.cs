using Orchestrator.Runtime;
using Orchestrator.Shim.Oci;

namespace Orchestrator.Tests.Unit.Shim.Oci;

public sealed class RuntimeArgumentsTests
{
    private static string Refusal(params string[] words) => Assert.Throws<RuntimeException>(() => RuntimeArguments.Parse(words)).Message;

    [Fact]
    public void The_words_of_containerd_are_understood()
    {
        var call = RuntimeArguments.Parse(
        [
            "--root", "/run/containerd/runc/moby", "--log", "/b/log.json", "--log-format", "json", "create",
            "--bundle", "/b", "--pid-file", "/b/init.pid", "--console-socket", "/tmp/p.sock", "abc",
        ]);
        Assert.Equal("create", call.Verb!.Name);
        Assert.Equal("abc", call.Container);
        Assert.Equal(("/run/containerd/runc/moby", "json", "/b", "/tmp/p.sock"),
            (call.Get("root"), call.Get("log-format"), call.Get("bundle"), call.Get("console-socket")));
    }

    [Fact]
    public void Flags_have_one_dash_or_two_a_letter_and_a_value_after_equals()
    {
        var call = RuntimeArguments.Parse(["-root=/r", "delete", "abc", "-f"]);
        Assert.Equal("/r", call.Get("root"));
        Assert.True(call.Has("force"));
        Assert.False(RuntimeArguments.Parse(["delete", "--force=false", "abc"]).Has("force"));
        Assert.Equal(["a=1", "b=2"], RuntimeArguments.Parse(["exec", "-e", "a=1", "--env=b=2", "abc", "env"]).GetAll("env"));
    }

    [Fact]
    public void Flags_of_the_program_in_the_container_are_its_own() =>
        Assert.Equal(["abc", "ls", "--tty", "-l"], RuntimeArguments.Parse(["exec", "--tty", "abc", "ls", "--tty", "-l"]).Arguments);

    [Theory]
    [InlineData("unknown flag: --bundel", "create", "--bundel", "x", "abc")]
    [InlineData("--bundle needs a value (path)", "create", "--bundle")]
    [InlineData("--force=maybe: expected true or false", "delete", "--force=maybe", "abc")]
    [InlineData("usage: orch runtime create [FLAGS] CONTAINER", "create")]
    [InlineData("usage: orch runtime state [FLAGS] CONTAINER", "state", "a", "b")]
    [InlineData("checkpoint is not supported: orch cannot save or restore running containers", "checkpoint", "abc")]
    [InlineData("--systemd-cgroup is not supported: orch makes cgroups itself: choose the cgroup manager 'cgroupfs'", "--systemd-cgroup",
        "create", "abc")]
    public void Wrong_words_are_refused_with_the_reason(string problem, params string[] words) => Assert.Equal(problem, Refusal(words));

    [Fact]
    public void A_command_that_does_not_exist_is_answered_with_those_that_do() =>
        Assert.StartsWith("unknown command 'creat': one of create, run, ", Refusal("creat", "abc"), StringComparison.Ordinal);

    [Fact]
    public void Every_command_lists_its_flags_and_no_refused_one()
    {
        Assert.All(RuntimeVerb.All,
            verb => Assert.Contains($"orch runtime {verb.Name}", RuntimeArguments.Usage(verb), StringComparison.Ordinal));
        Assert.DoesNotContain("no-pivot", RuntimeArguments.Usage(RuntimeVerb.All[0]), StringComparison.Ordinal);
    }

    [Fact]
    public void Messages_have_the_form_of_runcs_log()
    {
        var now = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
        Assert.Equal("{\"level\":\"error\",\"msg\":\"exec: \\\"x\\\": not found\",\"time\":\"2026-01-02T03:04:05Z\"}\n",
            RuncLogWriter.Line("error", "exec: \"x\": not found", now, json: true));
        Assert.Equal(
            "time=\"2026-01-02T03:04:05Z\" level=warning msg=\"a\\nb\"\n", RuncLogWriter.Line("warning", "a\nb", now, json: false));
    }
}
