using System.Collections.Immutable;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.State;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Tests.Unit.Shim;

public sealed class EnterPlanTests
{
    private static readonly LaunchFacts Host = new()
    {
        Kernel = new Version(6, 1),
        Cgroups = new CgroupLayout([], null, [], false),
        Bounding = ulong.MaxValue >> 23,
        Permitted = ulong.MaxValue >> 23,
        Known = ulong.MaxValue >> 23,
        HardLimits = [.. Enumerable.Repeat(ulong.MaxValue, 16)],
        OomScoreAdj = 0,
    };

    private static ImmutableArray<LaunchStep> Plan(OciProcess process, ProcessSettings? settings = null, params string[] groups) =>
        EnterPlan.For(
        new("c", groups, settings ?? new ProcessSettings { Filter = new SeccompFilter([6], 0) }),
        new ExecLaunch { ExecId = "e", Process = process },
        Host,
        ImmutableArray.CreateBuilder<string>());

    private static OciProcess Process(bool terminal = false) => new() { Args = ["true"], Terminal = terminal };

    [Fact]
    public void Groups_are_joined_before_the_namespaces_and_descriptors_are_closed_before_the_program()
    {
        var steps = Plan(Process(), null, "/cg/cpu/c", "/cg/memory/c");
        var calls = steps.Select(s => s.Call).ToList();
        Assert.Equal(["join cgroup /cg/cpu/c", "join cgroup /cg/memory/c", "enter the container's namespaces", "setsid"],
            steps.Take(4).Select(s => s.Name));
        Assert.True(calls.IndexOf(SystemCall.close_range) < calls.IndexOf(SystemCall.execve));
        Assert.True(calls.LastIndexOf(SystemCall.dup3) < calls.IndexOf(SystemCall.close_range));
    }

    [Fact]
    public void The_containers_filter_is_loaded_while_the_right_to_do_so_is_there()
    {
        var calls = Plan(Process()).Select(s => s.Call).ToList();
        Assert.True(calls.IndexOf(SystemCall.seccomp) < calls.IndexOf(SystemCall.capset));
        calls = [.. Plan(Process() with { NoNewPrivileges = true }).Select(s => s.Call)];
        Assert.True(calls.IndexOf(SystemCall.seccomp) > calls.IndexOf(SystemCall.capset));
        Assert.DoesNotContain(SystemCall.seccomp, Plan(Process(), new ProcessSettings()).Select(s => s.Call));
    }

    [Fact]
    public void A_launch_stays_on_its_processor_until_nothing_is_forked_any_more_and_leaves_it_before_a_filter_could_forbid_that()
    {
        var calls = Plan(Process()).Select(s => s.Call).ToList();
        var free = calls.IndexOf(SystemCall.sched_setaffinity);
        Assert.DoesNotContain(SystemCall.clone3, calls);
        Assert.True(free >= 0 && free < calls.IndexOf(SystemCall.seccomp));
        Assert.Equal(free, calls.LastIndexOf(SystemCall.sched_setaffinity));
    }

    [Fact]
    public void A_terminal_is_taken_by_the_new_session()
    {
        var names = Plan(Process(terminal: true)).Select(s => s.Name).ToList();
        Assert.True(names.IndexOf("setsid") < names.IndexOf("take the terminal"));
        Assert.DoesNotContain("take the terminal", Plan(Process()).Select(s => s.Name));
    }

    [Fact]
    public void A_container_with_ids_of_its_own_is_entered_with_them_and_as_its_root()
    {
        ImmutableArray<OciIdMapping> ids = [new OciIdMapping { ContainerId = 0, HostId = 100000, Size = 65536 }];
        var steps = Plan(Process(), new ProcessSettings { UserIds = ids, GroupIds = ids });
        Assert.NotEqual(0, steps.Single(s => s.Call == SystemCall.setns).Arguments[1].Value & 0x10000000);
        Assert.Equal(["become group 0", "become user 0"],
            steps.SkipWhile(s => s.Name != "join the container's keyring").Skip(1).Take(2).Select(s => s.Name));
        Assert.Equal(0, Plan(Process()).Single(s => s.Call == SystemCall.setns).Arguments[1].Value & 0x10000000);
    }

    [Theory]
    [InlineData(SystemCall.chdir, 2, 127, "chdir to cwd (\"/\") set in config.json failed: no such file or directory")]
    [InlineData(SystemCall.chdir, 13, 126, "chdir to cwd (\"/\") set in config.json failed: permission denied")]
    [InlineData(SystemCall.setns, 3, 126, "the container has ended")]
    [InlineData(SystemCall.execve, 8, 126, "exec true: exec format error")]
    public void Failures_are_reported_in_Dockers_words(object call, int errno, int code, string what)
    {
        var failure = EnterPlan.Explain(
            Process(), new LaunchFailedException(new LaunchStep("step", (SystemCall)call), errno, ImmutableDictionary<string, long>.Empty));
        Assert.Equal((code, $"OCI runtime exec failed: exec failed: unable to start container process: {what}: unknown"),
            (failure.ExitCode, failure.Message));
    }
}
