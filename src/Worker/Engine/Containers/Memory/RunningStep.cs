using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>A step of a build, listed in <see cref="ContainerServices.RunningSteps"/> until it is disposed.</summary>
internal sealed class RunningStep : IDisposable
{
    internal const string ShortageError = "the step was killed, because this node ran out of memory, and a build gives way to services and "
        + "their data. Make the step use less memory, as with fewer parallel workers, build on a larger machine, or add memory\n";

    private readonly ContainerServices services;
    private readonly BuildStep step;
    private volatile bool isEvicted;

    internal RunningStep(ContainerServices services, BuildStep step)
    {
        (this.services, this.step) = (services, step);
        services.RunningSteps[step.Id] = this;
    }

    internal CgroupReader Cgroup => services.CgroupOf(step.Id, step.Host);

    internal Task EvictAsync(CancellationToken stop)
    {
        isEvicted = true;
        return services.Runtime.SignalAsync(step.Id, Signals.Kill, stop);
    }

    /// <summary>
    /// Whether the node's shortage has cost the step a process. The step then fails whatever its exit code is: a shell may go on without
    /// that process, and the incomplete layer would be cached.
    /// </summary>
    internal bool ReportShortage(ContainerExit exit)
    {
        var isKilledByKernel = exit.OomKilled && services.IsBelowMemoryLimit(step.Id, step.Host);
        if (isKilledByKernel)
            services.MemoryEvents.ReportKill(MemoryUser.BuildName);
        return isKilledByKernel || (isEvicted && exit.ExitCode != 0);
    }

    public void Dispose() => services.RunningSteps.TryRemove(step.Id, out _);
}
