using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Plugins;

namespace Orchestrator.Worker.Volumes.Drivers;

/// <summary>
/// Volumes that a plugin creates and mounts. The plugin counts the containers that have mounted a volume. The volume's directory has a
/// mount record for each of them, so that after a crash the daemon can end the mounts of containers that no longer run.
/// </summary>
internal sealed class PluginDriver(PluginHost plugins, ILogger log) : IVolumeDriver
{
    /// <summary>
    /// Reads the mount records of an earlier daemon: the mounts to end, and the volume's directory for containers that still run.
    /// </summary>
    internal static void Recover(VolumeEntry entry)
    {
        entry.StaleMounts.UnionWith(entry.Folder.MountUsers().Except(entry.Mounted));
        entry.Mountpoint = entry.Mounted.Select(entry.Folder.MountOf).FirstOrDefault(path => path is not null) ?? "";
    }

    public async Task<StoredVolume> CreateAsync(VolumeFolder folder, StoredVolume volume)
    {
        volume = await EnsureAsync(volume);
        VolumeException.Guard($"create volume {volume.Name}", () => folder.Create(volume));
        return volume;
    }

    /// <summary>Asks the plugin to create the volume if it does not exist.</summary>
    internal async Task<StoredVolume> EnsureAsync(StoredVolume volume)
    {
        var plugin = await FindAsync(volume.Driver, $"create {volume.Name}");
        return await DoAsync($"create {volume.Name}", async () =>
        {
            if (await plugin.FindAsync(volume.Name) is null)
                await plugin.CreateAsync(volume.Name, volume.Options);
            return volume with { Scope = await plugin.ScopeAsync() };
        });
    }

    /// <summary>Whether the plugin responds, and does not have the volume.</summary>
    internal async Task<bool> IsGoneAsync(StoredVolume volume)
    {
        try
        {
            var plugin = new VolumePlugin(await plugins.GetNowAsync(volume.Driver, VolumePlugin.Kind, CancellationToken.None));
            return await plugin.FindAsync(volume.Name) is null;
        }
        catch (PluginException)
        {
            return false; // a plugin that is down may still have it
        }
    }

    public async Task RemoveAsync(VolumeEntry entry, DeletionProof proof)
    {
        var name = entry.Volume!.Name;
        await EndMountsAsync(entry);
        var plugin = await FindAsync(entry.Volume.Driver, $"remove {name}");
        await DoAsync($"remove {name}", async () =>
        {
            await plugin.RemoveAsync(name);
            return true;
        });
        VolumeException.Guard($"remove volume {name}", () => entry.Folder.Delete(proof));
    }

    public async Task<string> MountAsync(VolumeEntry entry, string user, Func<string, bool>? fill)
    {
        if (entry.Mounted.Contains(user) && entry.Folder.MountOf(user) is { Length: > 0 } there)
            return there;
        var name = entry.Volume!.Name;
        await EndMountsAsync(entry);
        var plugin = await FindAsync(entry.Volume.Driver, $"mount volume {name}");
        entry.StaleMounts.Remove(user); // the plugin counts this container once, so ending its former mount would end the new one
        // first: after a crash the plugin may have mounted it.
        VolumeException.Guard($"mount volume {name}", () => entry.Folder.RecordMount(user, ""));
        var isMounted = false;
        try
        {
            var path = await DoAsync($"mount volume {name}", async () =>
            {
                var named = await plugin.MountAsync(name, user);
                isMounted = true;
                return await plugin.LocateAsync(name, named);
            });
            VolumeException.Guard($"mount volume {name}", () =>
            {
                entry.Folder.RecordMount(user, path);
                if (fill is not null && entry.Mounted.Count == 0 && !Directory.EnumerateFileSystemEntries(path).Any())
                    VolumeDevice.Fill(path, fill);
            });
            entry.Mounted.Add(user);
            entry.Mountpoint = path;
            return path;
        }
        catch (VolumeException e) when (e.InnerException is PluginException { Fault: PluginFault.Refused } && !isMounted)
        {
            // A plugin that counts mounts would take an Unmount for that of another container.
            entry.Folder.ForgetMount(user);
            throw;
        }
        catch
        {
            entry.StaleMounts.Add(user);
            await EndMountsAsync(entry);
            throw;
        }
    }

    public async Task UnmountAsync(VolumeEntry entry, string user)
    {
        entry.Mounted.Remove(user);
        if (entry.Mounted.Count == 0)
            entry.Mountpoint = "";
        entry.StaleMounts.Add(user);
        await EndMountsAsync(entry);
    }

    /// <summary>
    /// Ends the mounts of containers that no longer use the volume. If the plugin cannot be reached, the next operation on the volume tries
    /// again.
    /// </summary>
    internal async Task EndMountsAsync(VolumeEntry entry)
    {
        if (entry.Volume is not { } volume)
            return;
        foreach (var user in entry.StaleMounts.ToList())
        {
            try
            {
                var plugin = new VolumePlugin(await plugins.GetAsync(volume.Driver, VolumePlugin.Kind, CancellationToken.None));
                await plugin.UnmountAsync(volume.Name, user);
            }
            catch (PluginException e) when (e.Fault != PluginFault.Refused)
            {
                log.VolumeWorkFailed(e, volume.Name, $"ending its mount in container {user}");
                return;
            }
            catch (PluginException e)
            {
                // A plugin that has started again does not know the mount.
                log.VolumeWorkFailed(e, volume.Name, $"ending its mount in container {user}");
            }

            entry.StaleMounts.Remove(user);
            entry.Folder.ForgetMount(user);
        }
    }

    private async Task<VolumePlugin> FindAsync(string driver, string what)
    {
        try
        {
            return new VolumePlugin(await plugins.GetAsync(driver, VolumePlugin.Kind, CancellationToken.None));
        }
        catch (PluginException e)
        {
            throw new VolumeException(e.Fault == PluginFault.NotFound ? VolumeFault.NotFound : VolumeFault.Failed,
                $"{what}: error looking up volume plugin {driver}: {e.Message}", e);
        }
    }

    private static async Task<T> DoAsync<T>(string what, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (PluginException e)
        {
            throw new VolumeException(VolumeFault.Failed, $"{what}: {e.Message}", e);
        }
    }
}
