using System.Diagnostics;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary>The image that a file or a flag names for a service.</summary>
/// <param name="Deployed">Null for a new service.</param>
internal sealed record WantedImage(string Service, string Name, ServiceSpec? Deployed)
{
    /// <summary>The user has asked for the tag's present image, so the one that runs is no substitute.</summary>
    internal bool IsDemanded { get; init; }

    /// <summary>For a service that is new to the tag: the service of its stack whose digest counts as its own.</summary>
    internal ServiceSpec? Peer { get; init; }

    /// <summary>The volumes and paths that the file lets the service write. An anonymous volume has an empty name.</summary>
    internal IReadOnlyList<string> Written { get; init; } = [];

    /// <summary>The spec whose image a lookup is compared with.</summary>
    internal ServiceSpec? Baseline => Peer ?? Deployed;

    /// <summary>The image of <see cref="Baseline"/>, if it has this name already.</summary>
    internal ServiceImage? Running =>
        Baseline?.TaskTemplate.WithPinnedImage() is { ContainerSpec.Image: var image } task && IsNameOf(image)
            ? new(image, task.Placement?.Platforms ?? [])
            : null;

    internal string? RunningDigest => Running?.Name.Split('@') is [_, var digest] ? digest : null;

    internal bool IsNameOf(string image) =>
        ImageReference.TryParse(image, out var present, out _) && ImageReference.TryParse(Name, out var wanted, out _)
        && (present!.Repository, present.Tag) == (wanted!.Repository, wanted.Tag) && (wanted.Digest ?? present.Digest) == present.Digest;
}

/// <summary>The image that a service gets.</summary>
internal sealed record ImageChoice(ServiceImage Image)
{
    /// <summary>The image replaces a running one only because a registry's tag has moved.</summary>
    internal bool HasMoved { get; init; }

    internal string? Warning { get; init; }

    /// <summary>The reason why the command must change nothing.</summary>
    internal string? Error { get; init; }
}

/// <summary>Chooses a service's image by the lookup of its name. A failed lookup never selects another image.</summary>
internal static class ImageChoicePlan
{
    /// <param name="equivalent">The running digest, if <see cref="ImageLookup.HasSameImages"/> holds for it.</param>
    internal static ImageChoice Plan(WantedImage wanted, ImageLookup lookup, string? equivalent = null)
    {
        if (!lookup.IsFound)
            return PlanFailure(wanted, lookup);
        var name = RegistryCalls.Name(wanted.Name);
        var platforms = ImageResolver.PlatformsOf(lookup.Platforms);
        var found = new ServiceImage(name.Digest is null ? $"{name.Familiar}@{lookup.Digest}" : wanted.Name, platforms);
        if (wanted is not { Running: { } running, RunningDigest: { } digest })
            return new(found);
        if (digest != lookup.Digest && digest != equivalent)
            return new(found) { HasMoved = !lookup.IsLocal };

        // Other platforms would restart the tasks. A single one may come from a key "platform" that has left the file.
        var lacksPlatforms = running.Platforms.Count <= 1 && platforms.Count > running.Platforms.Count;
        return new(lacksPlatforms ? running with { Platforms = platforms } : running);
    }

    /// <summary>Says why a lookup has failed, and what helps against that cause.</summary>
    internal static string Explain(string image, ImageLookup failed)
    {
        var domain = RegistryCalls.Name(image).Domain;
        var login = $"\"{RegistryNames.LoginCommand(domain)}\"";
        var advice = failed.Outcome switch
        {
            ImageLookupOutcome.NotFound => "Correct the image's name or tag, or push the image",
            ImageLookupOutcome.Refused => $"Run {login}, or correct the image's name",
            ImageLookupOutcome.Limited => $"Try again later, or run {login} if the registry gives its users a higher limit",
            ImageLookupOutcome.Unavailable when failed.IsRejected => "Check the registry's rules for this image, or ask its operator",
            ImageLookupOutcome.Unavailable => "Try again when the registry works",
            _ => throw new UnreachableException(),
        };
        return $"cannot look up the image {image}: {failed.Error?.TrimEnd('.')}. {advice}";
    }

    /// <summary>The last version of a stack that has not failed, and in which the service had a digest of the wanted tag.</summary>
    internal static int? FindVersion(WantedImage wanted, IEnumerable<HistoryEntry> history)
    {
        int? found = null;
        var hasTag = false;
        foreach (var entry in history.OrderBy(entry => entry.Number))
        {
            var change = entry.Changes.FirstOrDefault(one => one.Kind == "service" && one.Name == wanted.Service);
            if (change?.Action == StackAction.Removed)
                hasTag = false;
            else if (change?.Settings.FirstOrDefault(setting => setting.Key == ChangedSetting.ImageKey) is { } image)
                hasTag = image.After is { } name && ImageResolver.IsPinned(name) && wanted.IsNameOf(name);
            if (hasTag && entry.Verdict != VersionVerdict.Failed)
                found = entry.Number;
        }

        return found;
    }

    private static ImageChoice PlanFailure(WantedImage wanted, ImageLookup failed)
    {
        // A digest says what runs, and a node may have that image. The nodes then also name its volumes.
        if (ImageResolver.IsPinned(wanted.Name))
            return new(new ServiceImage(wanted.Name));
        var error = $"{wanted.Service}: {Explain(wanted.Name, failed)}";
        if (wanted is { Running: { } running, RunningDigest: { } digest })
        {
            var warning = $"{wanted.Service} keeps its image ({digest[..Math.Min(19, digest.Length)]}): {Explain(wanted.Name, failed)}";
            return wanted.IsDemanded ? new(running) { Error = error } : new(running) { Warning = warning };
        }

        var isUnchanged = wanted is { Running: not null, IsDemanded: false };
        var left = new ImageChoice(new ServiceImage(wanted.Name));
        return failed.IsOnNodes || isUnchanged
            ? left with { Warning = $"{wanted.Service}: each node uses the {wanted.Name} that it has or can pull: {failed.Error}" }
            : left with { Error = error };
    }
}
