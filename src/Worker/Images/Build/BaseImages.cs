using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.Build;

/// <summary>Finds the images that stages begin with, on this host or in their registries.</summary>
internal sealed class BaseImages(ImageStorage content, Registries registries, HeldImages heldImages)
{
    /// <summary>Null if neither this host nor the registry has the image.</summary>
    internal async Task<StoredImage?> FindAsync(
        string reference, OciPlatform? platform, BuildRequest request, IBuildClient client, IProgress<ProgressMessage> progress,
        CancellationToken stop)
    {
        if (request.RefuseImage?.Invoke(reference) is { } refusal)
            throw ImageException.Invalid(refusal);
        if (heldImages.Find(reference) is { } held)
            return Demand(held, platform, reference);
        content.MarkUsed(reference);
        var state = content.Catalog.State;
        var known = state.Find(reference);
        var here = known is { } found ? state.Images[found.Id] : null;
        if (here is not null && known is { Name: null }) // given by ID, which no registry knows
            return Checked(Demand(here, platform, reference), here, reference);

        var name = ImageReference.Parse(reference);
        await client.AllowAsync($"docker-image://{name.Canonical}", stop);
        if (here is not null && !request.Pull && registries.Unsigned(here, reference) is null && Fitting(here, platform) is { } fitting)
            return fitting;
        // The tag keeps its meaning for containers of this host, unless this host needs the image anyway.
        var choice = platform is null || (here is null && platform == Platforms.Host)
            ? PullOptions.Default
            : new() { Platform = platform, LeavesTag = true };
        var step = choice.LeavesTag ? $"pull {name.Familiar} for {platform}" : $"pull {name.Familiar}";
        IProgress<ProgressMessage> shown = request.Events is { } events
            ? new TransferSteps(events, step)
            : request.Quiet ? NoProgress.Progress : progress;
        var id = await request.Events.RunAsync(step, $"[internal] {step}", async () =>
            await registries.PullAsync(reference, await client.CredentialsAsync(name.Domain, stop), shown, stop, choice));
        if (content.Catalog.State.Images.GetValueOrDefault(id) is not { } pulled)
            return null;
        var image = Demand(pulled, platform, reference);
        return choice.LeavesTag ? image : Checked(image, pulled, reference); // the pull itself has checked the signature
    }

    /// <summary>Without a platform, an image of any platform will do, as it has been put on this host for that purpose.</summary>
    private static StoredImage? Fitting(StoredImage image, OciPlatform? platform) => platform is null ? image.Here : image.For(platform);

    private StoredImage Checked(StoredImage image, StoredImage named, string reference) =>
        registries.Unsigned(named, reference) is { } refusal ? throw refusal : image;

    private static StoredImage Demand(StoredImage image, OciPlatform? platform, string reference) =>
        platform is null ? image.Here : image.Demand(platform, reference);
}
