using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>
/// Runs the build steps of a deployer with a quota one at a time, each with the quota's memory and CPUs as its limits. Builds do not share
/// these with the stacks, because a stack that fills its quota could then never get its next version.
/// </summary>
/// <param name="turn">All builds of the user on this host share it.</param>
internal sealed class QuotaBuildRunner(IBuildRunner steps, QuotaAmounts quota, AsyncLock turn) : IBuildRunner
{
    private const long NanoPerCpu = 1_000_000_000, DefaultCpuPeriod = 100_000;

    /// <summary>Lower limits of the build itself stay.</summary>
    internal static HostConfig Limit(HostConfig host, QuotaAmounts quota, int hostCpus)
    {
        if (quota.MemoryBytes is { } memory)
        {
            memory = host.Memory > 0 ? Math.Min(host.Memory, memory) : memory;
            host = host with { Memory = memory, MemorySwap = memory };
        }

        if (quota.NanoCpus is not { } cpus)
            return host;
        var asked = (double)host.CpuQuota / (host.CpuPeriod > 0 ? host.CpuPeriod : DefaultCpuPeriod) * NanoPerCpu;
        return asked > 0 && asked <= cpus
            ? host
            : host with { NanoCpus = Math.Min(cpus, hostCpus * NanoPerCpu), CpuQuota = 0, CpuPeriod = 0 };
    }

    public IReadOnlyList<Problem> Check(HostConfig settings) => steps.Check(settings);

    public async Task<int> RunAsync(BuildStep step, BuildOutput output, CancellationToken stop)
    {
        using (await turn.AcquireAsync(stop))
            return await steps.RunAsync(step with { Host = Limit(step.Host, quota, Environment.ProcessorCount) }, output, stop);
    }
}
