using System.Diagnostics;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>Freezes a container with <c>cgroup.freeze</c> of v2, or with the v1 freezer.</summary>
public sealed partial class Cgroup
{
    private static readonly TimeSpan FreezeDeadline = TimeSpan.FromSeconds(10);

    private string? UnifiedFreezer => plan.UnifiedDirectory is { } unified && File.Exists($"{unified}/cgroup.freeze") ? unified : null;

    private string? LegacyFreezer => plan.LegacyDirectories.FirstOrDefault(d => File.Exists($"{d}/freezer.state"));

    /// <summary>Whether a freeze was requested and no thaw since.</summary>
    public bool IsFrozen => plan.UnifiedDirectory is { } unified && KernelFile.ReadOrNull($"{unified}/cgroup.freeze") is { } state
        ? state.Trim() == "1"
        : LegacyFreezer is { } legacy && KernelFile.ReadOrNull($"{legacy}/freezer.self_freezing")?.Trim() == "1";

    /// <summary>
    /// Freezes every process of the group and returns when all are frozen. If that takes too long, thaws them again and throws.
    /// </summary>
    public void Freeze()
    {
        var waited = Stopwatch.StartNew();
        var pause = new SpinWait();
        do
        {
            // Repeated for v1, whose freezer gives up on a group whose tasks fork in the meantime (freezer-subsystem.rst).
            if (TryFreeze())
                return;
            pause.SpinOnce();
        }
        while (waited.Elapsed < FreezeDeadline);
        WriteFreezer(frozen: false);
        throw new RuntimeException($"The processes could not be frozen within {FreezeDeadline.TotalSeconds:0} s and keep running.");
    }

    /// <summary>Requests the freeze without waiting for it, and returns whether all processes are frozen already.</summary>
    public bool TryFreeze()
    {
        WriteFreezer(frozen: true);
        return AllFrozen();
    }

    /// <summary>Thaws the processes.</summary>
    public void Thaw() => WriteFreezer(frozen: false);

    private bool AllFrozen() => UnifiedFreezer is { } unified
        ? (KernelFile.ReadOrNull($"{unified}/cgroup.events") ?? "").Contains("frozen 1", StringComparison.Ordinal)
        : LegacyFreezer is { } legacy && KernelFile.ReadOrNull($"{legacy}/freezer.state")?.Trim() == "FROZEN";

    private void WriteFreezer(bool frozen)
    {
        if (UnifiedFreezer is { } unified)
            KernelFile.Write($"{unified}/cgroup.freeze", frozen ? "1" : "0");
        else if (LegacyFreezer is { } legacy)
            KernelFile.Write($"{legacy}/freezer.state", frozen ? "FROZEN" : "THAWED");
        else
            throw new RuntimeException("This host's cgroups cannot freeze: there is neither cgroup v2 nor a v1 freezer.");
    }
}
