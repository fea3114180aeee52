using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Cli.Compose;

/// <summary>The words for a cluster volume's settings, in flags and in stack files. A setting that is not given has its default.</summary>
internal static class ClusterVolumeWords
{
    internal static string[] Scopes => [.. Enum.GetValues<VolumeScope>().Select(value => value.ToWireName())];
    internal static string[] Sharings => [.. Enum.GetValues<VolumeSharing>().Select(value => value.ToWireName())];
    internal static string[] Availabilities => [.. Enum.GetValues<VolumeAvailability>().Select(value => value.ToWireName())];

    internal static VolumeScope Scope(string? word) => Find<VolumeScope>(Scopes, word) ?? VolumeScope.OneNode;

    internal static VolumeSharing Sharing(string? word) => Find<VolumeSharing>(Sharings, word) ?? VolumeSharing.None;

    internal static VolumeAvailability? Availability(string? word) => Find<VolumeAvailability>(Availabilities, word);

    private static T? Find<T>(string[] words, string? word) where T : struct, Enum =>
        Array.IndexOf(words, word) is >= 0 and var at ? Enum.GetValues<T>()[at] : null;
}
