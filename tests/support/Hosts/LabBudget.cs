using System.Globalization;

namespace Orchestrator.Tests.Support;

/// <summary>
/// Admits clusters in turn, by their number of hosts. Their elections and leases run in real time, so each host needs a share of a CPU.
/// </summary>
internal sealed class LabBudget(int maxHosts)
{
    internal const int HostsPerCpu = 5;

    /// <summary>A cluster that was never disposed must not stop the whole run.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(15);

    private readonly Lock guard = new();
    private readonly List<Admission> admissions = [];

    internal static LabBudget Machine { get; } = new(Environment.GetEnvironmentVariable("ORCH_TEST_HOSTS") is { Length: > 0 } hosts
        ? int.Parse(hosts, CultureInfo.InvariantCulture)
        : HostsPerCpu * Environment.ProcessorCount);

    /// <summary>Waits until the hosts fit. They count until the result is disposed.</summary>
    /// <param name="owner">An owner that has hosts already gets more at once, because it would wait for itself.</param>
    internal async Task<IDisposable> AdmitAsync(int hosts, string owner)
    {
        var admission = new Admission(this, hosts, owner);
        lock (guard)
        {
            if (admissions.Exists(other => other.Owner == owner && other.IsAdmitted))
                admission.Turn.SetResult();
            admissions.Add(admission);
            AdmitInTurn();
        }

        await admission.Turn.Task.WaitAsync(MaxWait, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        admission.Turn.TrySetResult();
        return admission;
    }

    /// <summary>For the running test or its class's fixture.</summary>
    internal Task<IDisposable> AdmitAsync(int hosts) => AdmitAsync(hosts, TestContext.Current.TestCollection?.UniqueID ?? "");

    /// <summary>A cluster that is larger than the budget runs alone.</summary>
    private void AdmitInTurn()
    {
        var running = admissions.Where(admission => admission.IsAdmitted).Sum(admission => admission.Hosts);
        foreach (var next in admissions.Where(admission => !admission.IsAdmitted))
        {
            if (running > 0 && running + next.Hosts > maxHosts)
                return;
            running += next.Hosts;
            next.Turn.TrySetResult();
        }
    }

    private void Release(Admission admission)
    {
        lock (guard)
        {
            admissions.Remove(admission);
            AdmitInTurn();
        }
    }

    private sealed class Admission(LabBudget budget, int hosts, string owner) : IDisposable
    {
        internal int Hosts => hosts;

        internal string Owner => owner;

        internal TaskCompletionSource Turn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal bool IsAdmitted => Turn.Task.IsCompleted;

        public void Dispose() => budget.Release(this);
    }
}
