using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Adds the state of their owned volumes to the progress of services.</summary>
internal sealed class VolumeWait
{
    /// <summary>A copy may take any time, but the wait ends when its attempts have failed for this long.</summary>
    internal static readonly TimeSpan ErrorGrace = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, TimeSpan> failingSince = new(StringComparer.Ordinal);
    private ILookup<ServiceId, VolumeOverview> byService = ByService([]);

    /// <param name="now">The duration since the wait began.</param>
    internal void Update(IReadOnlyList<VolumeOverview> volumes, TimeSpan now)
    {
        byService = ByService(volumes);
        foreach (var volume in volumes.Select(v => v.Volume))
        {
            if (VolumeText.Error(volume) is null)
                failingSince.Remove(volume.Name);
            else
                failingSince.TryAdd(volume.Name, now);
        }
    }

    /// <summary>Whether the service's data is being copied, so that a task that waits is not stalled.</summary>
    internal bool IsCopying(ServiceId service) => byService[service].Any(overview =>
        overview.Volume is { Move.StalledUntil: null } or { IsActive: false, Origin.Kind: VolumeOriginKind.Restore });

    internal ServiceProgress Annotate(ServiceId service, ServiceProgress progress, TimeSpan now)
    {
        foreach (var overview in byService[service])
        {
            var name = overview.Volume.Name;
            if (progress.Outcome == ConvergenceState.Waiting && VolumeText.Progress(overview) is { } step)
            {
                progress = progress with { Text = $"{progress.Text}; volume {name}: {step}" };
                return now - failingSince.GetValueOrDefault(name, now) < ErrorGrace ? progress
                    : progress with { Outcome = ConvergenceState.Failed, Reason = $"volume {name}: {step} (orch keeps trying)" };
            }

            if (progress.Outcome == ConvergenceState.Running && HasLostItsData(overview))
                return progress with { Text = $"{progress.Text}, but volume {name} began EMPTY", HasCaveat = true };
        }

        return progress;
    }

    /// <summary>The first epoch of every new volume begins empty.</summary>
    private static bool HasLostItsData(VolumeOverview overview) =>
        overview is { Volume: { Epoch: > 1, IsActive: true, Status.BeganEmpty: true }, Problems.Count: > 0 };

    private static ILookup<ServiceId, VolumeOverview> ByService(IReadOnlyList<VolumeOverview> volumes) => volumes
        .SelectMany(v => v.Volume.Users.Select(user => user.ServiceId).Distinct(), (volume, service) => (Service: service, Volume: volume))
        .ToLookup(use => use.Service, use => use.Volume);
}
