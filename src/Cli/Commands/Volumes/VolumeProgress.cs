using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>Adds the state of its owned volumes to the progress of a service.</summary>
internal static class VolumeProgress
{
    internal static ILookup<ServiceId, VolumeOverview> ByService(IEnumerable<VolumeOverview> volumes) =>
        volumes.SelectMany(overview => overview.Volume.Services, (overview, service) => (overview, service))
            .ToLookup(use => use.service, use => use.overview);

    /// <param name="used">The volumes of the line's service.</param>
    internal static ProgressLine Annotate(ProgressLine line, IEnumerable<VolumeOverview> used)
    {
        if (line.State == VerdictState.Progressing && used.FirstOrDefault(one => VolumeText.Progress(one) is not null) is { } busy)
            return line with { Text = $"{line.Text}; {busy.Volume.Title}: {VolumeText.Progress(busy)}" };
        if (line.State == VerdictState.Running && used.WithData().FirstOrDefault(HasLostItsData) is { } empty)
            return line with { Text = $"{line.Text}, but {empty.Volume.Title} started EMPTY", HasCaveat = true };
        return line;
    }

    /// <summary>The first epoch of every new volume begins empty.</summary>
    private static bool HasLostItsData(VolumeOverview overview) =>
        overview is { Volume: { Epoch: > 1, IsActive: true, Status.BeganEmpty: true }, Problems.Count: > 0 }
        && overview.Volume.Origin is { WasUnwritten: false, Kind: not VolumeOriginKind.Restore };
}
