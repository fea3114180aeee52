using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Disks;

/// <summary>Asks the registry of an image whether it still has it, before the image is removed. Used by one loop.</summary>
internal sealed class SourceCheck(Registries registries, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>A disk that stays full does not make the host ask more often than this.</summary>
    private static readonly TimeSpan MissingRetry = TimeSpan.FromHours(1), UnreachableRetry = TimeSpan.FromMinutes(2);

    /// <summary>The names that a registry lacks, and the registries that do not respond, each with the time of the next attempt.</summary>
    private readonly Dictionary<string, DateTimeOffset> refused = new(StringComparer.Ordinal);

    /// <summary>Returns null if the image can be pulled again.</summary>
    /// <param name="managers">They count as a source only for an image without a tag, which is the copy that a task has pulled.</param>
    internal async Task<KeepReason?> ConfirmAsync(ImageSnapshot image, ImmutableArray<RegistryEndpoint> managers, CancellationToken stop)
    {
        foreach (var key in refused.Where(entry => entry.Value <= time.GetUtcNow()).Select(entry => entry.Key).ToList())
            refused.Remove(key);
        var isCopy = image.Names.All(name => ImageReference.Parse(name).Tag is null);
        foreach (var name in CleanupPlan.Sources(image))
        {
            if (await AskAsync(name, isCopy ? managers : [], stop) is { } reason)
                return reason;
        }

        return null;
    }

    private async Task<KeepReason?> AskAsync(ImageReference name, ImmutableArray<RegistryEndpoint> managers, CancellationToken stop)
    {
        // With managers to ask, one image's silent registry says nothing about the next image.
        var source = managers.IsEmpty ? name.Domain : $"{name.Domain} {name.Canonical}";
        if (refused.ContainsKey(name.Canonical))
            return KeepReason.NoRegistry;
        if (refused.ContainsKey(source))
            return KeepReason.RegistryUnreachable;
        using var deadline = new Deadline(Timeout, time, stop);
        try
        {
            await registries.DemandAvailableAsync(name, managers, deadline.Token);
            return null;
        }
        catch (ImageException denied) when (denied.Fault == ImageFault.Denied)
        {
            return null; // a host keeps no logins, so for a private repository the record of the pull or push has to do
        }
        catch (ImageException missing) when (missing.Fault == ImageFault.NotFound)
        {
            refused[name.Canonical] = time.GetUtcNow() + MissingRetry;
            return KeepReason.NoRegistry;
        }
        catch (Exception failure) when (failure is ImageException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            refused[source] = time.GetUtcNow() + UnreachableRetry;
            return KeepReason.RegistryUnreachable;
        }
    }
}
