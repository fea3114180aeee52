using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Tests.Integration.Images;

/// <summary>Ends no step before some number of steps run at the same time; runs nothing.</summary>
internal sealed class BarrierRunner(int steps) : IBuildRunner
{
    private readonly TaskCompletionSource all = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int here;

    public async Task<int> RunAsync(BuildStep step, BuildOutput output, CancellationToken stop)
    {
        if (Interlocked.Increment(ref here) == steps)
            all.SetResult();
        await all.Task.WaitAsync(stop);
        return 0;
    }

    public IReadOnlyList<Problem> Check(HostConfig settings) => [];
}
