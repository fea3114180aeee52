using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shim.Oci;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Tests.Unit.Shim;

/// <summary>A launch that waits for <c>orch runtime start</c>.</summary>
public sealed class HeldPlanTests
{
    private static readonly LaunchFacts Host = new()
    {
        Kernel = new Version(6, 1),
        Cgroups = new CgroupLayout([], null, [], false),
        Bounding = ulong.MaxValue >> 23,
        Permitted = ulong.MaxValue >> 23,
        HardLimits = [.. Enumerable.Repeat(ulong.MaxValue, 16)],
        OomScoreAdj = 0,
    };

    private static ImmutableArray<LaunchStep> Plan(HeldOptions options)
    {
        var spec = SpecFile.Example with { Process = SpecFile.Example.Process with { Terminal = false, Args = ["/bin/sh"] } };
        var request = new LaunchRequest
        {
            Id = "c",
            Spec = spec,
            Root = new OverlayRoot { LowerLayers = [], Upper = "", Work = "", Merged = "/bundle/rootfs", IsReady = true },
            Log = new LogTarget { Path = "" },
        };
        var plan = LaunchPlan.For(request, Host, CgroupPlan.For(Host.Cgroups, "/c", new OciResources()), null, _ => PathKind.Missing);
        return HeldPlan.For(plan.Steps, spec.Process, options);
    }

    [Fact]
    public void The_program_is_executed_after_one_wait_and_nothing_else_is_left_to_do()
    {
        var steps = Plan(new HeldOptions());
        var wait = steps.Single(s => s.Call == SystemCall.read);
        var after = steps.Skip(steps.IndexOf(wait) + 1).Select(s => s.Call).Distinct();
        Assert.Equal(
            [SystemCall.rt_sigaction, SystemCall.rt_sigprocmask, SystemCall.execve, SystemCall.write, SystemCall.exit_group], after);
    }

    [Fact]
    public void Hooks_get_their_time_before_the_root_changes()
    {
        var calls = Plan(new HeldOptions { HooksFirst = true }).Select(s => s.Call).ToList();
        Assert.Equal(2, calls.Count(c => c == SystemCall.read));
        Assert.Equal(calls.IndexOf(SystemCall.pivot_root) - 1, calls.IndexOf(SystemCall.read));
    }

    [Fact]
    public void Passed_descriptors_survive_and_all_others_are_closed()
    {
        var options = new HeldOptions { PassedFiles = 2 };
        var steps = Plan(options);
        var close = Assert.Single(steps, s => s.Call == SystemCall.close_range);
        Assert.Equal(7, close.Arguments[0].Value); // 3 and 4 are passed, 5 and 6 are the pipe and the gate
        Assert.Equal([0L, 1L, 2L, 5L, 6L], steps.Where(s => s.Call == SystemCall.dup3).Select(s => s.Arguments[1].Value));
        Assert.Equal(7, HeldPlan.LowestFile(options)); // so neither is overwritten before it is copied
    }

    [Fact]
    public void The_callers_keyring_is_kept_on_request()
    {
        Assert.Contains(Plan(new HeldOptions()), s => s.Call == SystemCall.keyctl);
        Assert.DoesNotContain(Plan(new HeldOptions { NewKeyring = false }), s => s.Call == SystemCall.keyctl);
    }

    [Theory]
    [InlineData(0, 0, -Errno.ENOTDIR, null)]
    [InlineData(0, -Errno.EACCES, -Errno.ENOTDIR, "exec: \"/x\": permission denied")]
    [InlineData(0, 0, 9, "exec: \"/x\": permission denied")] // a folder
    [InlineData(-Errno.ENOENT, -Errno.ENOENT, -Errno.ENOENT, "exec: \"/x\": stat /x: no such file or directory")]
    public void A_program_that_cannot_run_is_found_before_the_wait(long seen, long usable, long folder, string? problem)
    {
        var kept = new Dictionary<string, long> { ["seen 0"] = seen, ["usable 0"] = usable, ["folder 0"] = folder };
        Assert.Equal(problem, DeferredExecPlan.LookupError(new OciProcess { Args = ["/x"] }, name => kept[name])?.Message);
    }
}
