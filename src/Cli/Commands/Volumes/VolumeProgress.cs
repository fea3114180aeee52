using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>Adds the state of its owned volumes to the progress of a service.</summary>
internal static class VolumeProgress
{
    internal static ProgressLine Annotate(ProgressLine line, ServiceId service, IReadOnlyList<VolumeOverview> volumes)
    {
        foreach (var overview in volumes.Where(overview => overview.Volume.Users.Any(user => user.ServiceId == service)))
        {
            var title = overview.Volume.Title;
            if (line.State == VerdictState.Progressing && VolumeText.Progress(overview) is { } step)
                return line with { Text = $"{line.Text}; {title}: {step}" };
            if (line.State == VerdictState.Running && HasLostItsData(overview))
                return line with { Text = $"{line.Text}, but {title} started EMPTY", HasCaveat = true };
        }

        return line;
    }

    /// <summary>The first epoch of every new volume begins empty.</summary>
    private static bool HasLostItsData(VolumeOverview overview) =>
        overview is { Volume: { Epoch: > 1, IsActive: true, Status.BeganEmpty: true }, Problems.Count: > 0 }
        && overview.Volume is { IsPlacement: false, Origin.WasUnwritten: false };
}
