using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>
/// Puts a volume of a stack file into its mounts. They carry its options and labels, because a node creates the volume when it is first
/// needed. Those of an external volume carry only its settings.
/// </summary>
internal static class VolumeConversion
{
    /// <param name="secretName">The full name of a secret by its key.</param>
    internal static Mount Convert(Mount mount, ComposeVolume volume, string stack, Func<string, string> secretName)
    {
        var named = mount with { Source = StackConversion.Name(volume, stack) };
        var labels = volume.External ? new(StringComparer.Ordinal) : StackConversion.Labelled(volume.Labels, stack);
        foreach (var (label, setting) in volume.Settings)
            labels[label] = VolumeLabels.NamesSecret(label) ? secretName(setting.Text) : setting.Text;
        return labels.Count == 0 || mount.Type == ClusterMounts.Type ? named : named with
        {
            VolumeOptions = (named.VolumeOptions ?? new()) with
            {
                Labels = labels,
                DriverConfig = volume.Driver is null && volume.DriverOpts.Count == 0
                    ? null
                    : new LogDriver { Name = volume.Driver ?? "local", Options = volume.DriverOpts },
            },
        };
    }
}
