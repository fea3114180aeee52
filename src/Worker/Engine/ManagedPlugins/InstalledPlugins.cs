using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes.Csi;

namespace Orchestrator.Worker.Engine.ManagedPlugins;

/// <summary>
/// The managed plugins of this host: installed from a registry or an archive, and run by the engine while they are enabled.
/// </summary>
/// <param name="root"><c>DATA-ROOT/plugins</c>.</param>
/// <param name="userOf">Says what uses a plugin, as in <c>volume data</c>; null: nothing.</param>
public sealed class InstalledPlugins(ContainerServices services, string root, string execRoot, Func<string, Task<string?>> userOf)
{
    /// <summary>Docker's client sends 0 for the default.</summary>
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Ends the name of a folder with another version of a plugin, until it replaces the present one.</summary>
    private const string NewVersion = ".new";

    private const string OldVersion = ".old";

    private const string CsiNode = "docker.csinode/1.0";
    private const string CsiControllerType = "docker.csicontroller/1.0";

    private readonly PluginPrograms programs = new(services, execRoot);

    /// <summary>One change at a time.</summary>
    private readonly AsyncLock changeLock = new();

    /// <summary>Replaced as a whole, so that any thread may read it.</summary>
    private volatile IReadOnlyList<InstalledPlugin> plugins = [];

    internal IReadOnlyList<InstalledPlugin> List() => plugins;

    /// <param name="reference">A name, with or without its tag, or the beginning of an ID.</param>
    internal InstalledPlugin Find(string reference) =>
        FindOrNull(reference) ?? throw new ApiException(404, $"plugin \"{reference}\" not found");

    /// <summary>The address at which an enabled plugin listens; null: no plugin has this name.</summary>
    internal PluginLocation? FindLocation(string name) => FindOrNull(name) is { Enabled: true } plugin && IsNamed(plugin, name)
        ? new PluginLocation(name, new Uri("unix://" + programs.SocketOf(plugin)))
        {
            Root = new(FolderOf(plugin).RootFs, plugin.Config.PropagatedMount, FolderOf(plugin).Propagated),
        }
        : null;

    /// <summary>The enabled plugins that speak CSI. They mount volumes in their <c>PropagatedMount</c>.</summary>
    internal IEnumerable<CsiPlugin> ListCsiPlugins() =>
        from plugin in plugins
        let types = plugin.Config.Interface.Types
        where plugin.Enabled && types.Any(IsCsi)
        let socket = programs.SocketOf(plugin)
        select new CsiPlugin(
            plugin.Name, types.Contains(CsiNode) ? socket : null, types.Contains(CsiControllerType) ? socket : null,
            plugin.Config.PropagatedMount, FolderOf(plugin).Propagated);

    /// <summary>The names of the enabled plugins that speak Docker's own protocols.</summary>
    internal IEnumerable<string> ListHttpPlugins() => plugins
        .Where(plugin => plugin.Enabled && plugin.Config.Interface.Types is var types && (types.Count == 0 || !types.All(IsCsi)))
        .Select(plugin => plugin.Name);

    private static bool IsCsi(string type) => type is CsiNode or CsiControllerType;

    /// <summary>Creates a plugin from an archive with its <c>config.json</c> and <c>rootfs</c>.</summary>
    internal Task CreateAsync(string name, Stream archive, CancellationToken stop) => AddAsync(
        "create", NameOf(name), "", folder => folder.ReceiveAsync(archive, stop));

    /// <summary>Installs a plugin from a registry, disabled.</summary>
    /// <param name="name">From <see cref="NameOf"/>.</param>
    internal Task PullAsync(
        ImageReference remote, string name, IReadOnlyList<PluginPrivilege> granted, PluginRegistry registry, CancellationToken stop) =>
        AddAsync("pull", name, remote.Familiar, folder => registry.PullAsync(remote, folder, granted, stop));

    /// <summary>Replaces a disabled plugin by another version. Its settings begin again as the new version has them.</summary>
    internal Task UpgradeAsync(
        string reference, ImageReference remote, IReadOnlyList<PluginPrivilege> granted, PluginRegistry registry, CancellationToken stop) =>
        ChangeAsync(reference, plugin => ReplaceAsync(plugin, remote, folder => registry.PullAsync(remote, folder, granted, stop)));

    internal Task EnableAsync(string reference, int seconds) => ChangeAsync(reference, async plugin =>
    {
        if (plugin.Enabled)
            throw new ApiException(409, $"plugin already enabled: plugin {plugin.Name} is enabled");
        if (plugin.Settings.Mounts.FirstOrDefault(mount => string.IsNullOrEmpty(mount.Source)) is { } open)
            throw new ApiException(
                400,
                $"plugin {plugin.Name}: the mount {open.Name} has no source: "
                + $"set it with \"docker plugin set {plugin.Name} {ShellQuoting.Quote(open.Name)}.source=PATH\"");
        var timeout = seconds > 0 ? TimeSpan.FromSeconds(seconds) : DefaultTimeout;
        try
        {
            await programs.StartAsync(plugin, FolderOf(plugin));
            if (!await programs.ListensAsync(plugin, timeout))
                throw new ApiException(
                    500,
                    $"plugin {plugin.Name} does not listen on {plugin.Config.Interface.Socket}: its output is in {FolderOf(plugin).Log}");
        }
        catch (Exception e)
        {
            await programs.StopAsync(plugin);
            throw e is RuntimeException ? new ApiException(500, $"plugin {plugin.Name} cannot be started: {e.Message}", inner: e) : e;
        }

        Publish("enable", plugin);
        return plugin with { Enabled = true };
    });

    internal Task DisableAsync(string reference, bool force) => ChangeAsync(reference, async plugin =>
    {
        if (!plugin.Enabled)
            throw new ApiException(409, $"plugin is already disabled: plugin {plugin.Name} is disabled");
        await CheckUnusedAsync(plugin, force);
        await programs.StopAsync(plugin);
        services.Conditions.Set(ConditionTypes.PluginDown, plugin.Name, null);
        Publish("disable", plugin);
        return plugin with { Enabled = false };
    });

    internal Task SetAsync(string reference, IReadOnlyList<string> changes) => ChangeAsync(reference, plugin =>
    {
        if (plugin.Enabled)
            throw new ApiException(409, "cannot set on an active plugin, disable plugin before setting");
        var problems = new List<Problem>();
        var settings = SettingPlan.Set(plugin, changes, problems);
        return problems.Count == 0
            ? Task.FromResult<InstalledPlugin?>(plugin with { Settings = settings })
            : throw new ApiException(400, string.Join("; ", problems.Select(p => p.Message)), problems);
    });

    internal async Task<InstalledPlugin> RemoveAsync(string reference, bool force)
    {
        InstalledPlugin? removed = null;
        await ChangeAsync(reference, async plugin =>
        {
            if (plugin.Enabled && !force)
                throw new ApiException(409, $"plugin {plugin.Name} is enabled: disable it first, or use force");
            await CheckUnusedAsync(plugin, force);
            await programs.StopAsync(plugin);
            FolderOf(plugin).Delete();
            services.Conditions.Set(ConditionTypes.PluginDown, plugin.Name, null);
            Publish("remove", plugin);
            removed = plugin;
            return null;
        });
        return removed!;
    }

    internal Task PushAsync(string reference, PluginRegistry registry, CancellationToken stop)
    {
        var plugin = Find(reference);
        return registry.PushAsync(ImageReference.Parse(plugin.Name), plugin.Config, FolderOf(plugin), stop);
    }

    /// <summary>Reads the plugins of the former daemon, and starts the enabled ones that do not run.</summary>
    internal async Task RecoverAsync()
    {
        if (!Directory.Exists(root))
            return;
        var found = new List<InstalledPlugin>();
        foreach (var path in Directory.GetDirectories(root, "*" + NewVersion))
            EndUpgrade(new PluginFolder(path), path[..^NewVersion.Length]);
        foreach (var path in Directory.GetDirectories(root, "*" + OldVersion))
            new PluginFolder(path).Delete();
        foreach (var path in Directory.GetDirectories(root))
        {
            if (Read(new PluginFolder(path)) is not { } plugin)
                continue;
            found.Add(plugin);
            if (plugin.Enabled && !await programs.RunsAsync(plugin))
                await RestartAsync(plugin);
        }

        plugins = found;
    }

    /// <summary>Starts enabled plugins again that have ended, until cancelled.</summary>
    internal Task WatchAsync(CancellationToken stop) => new PluginRestarts(services, async id =>
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        if (FindOrNull(id) is { Enabled: true } plugin && !await programs.RunsAsync(plugin))
            await RestartAsync(plugin);
    }).WatchAsync(stop);

    private async Task RestartAsync(InstalledPlugin plugin)
    {
        try
        {
            await programs.StartAsync(plugin, FolderOf(plugin));
            services.Conditions.Set(ConditionTypes.PluginDown, plugin.Name, null);
        }
        catch (Exception e) when (!LoopWork.EndsProcess(e))
        {
            services.Log.PluginNotStarted(e, plugin.Name);
            services.Conditions.Set(
                ConditionTypes.PluginDown, plugin.Name, $"plugin {plugin.Name} is enabled but cannot be started: {e.Message}");
        }
    }

    private async Task<InstalledPlugin?> ReplaceAsync(
        InstalledPlugin plugin, ImageReference remote, Func<PluginFolder, Task<PluginConfig>> fill)
    {
        if (plugin.Enabled)
            throw new ApiException(409, $"plugin must be disabled before upgrading: plugin {plugin.Name} is enabled");
        var pluginPath = FolderOf(plugin).Path;
        var next = new PluginFolder(pluginPath + NewVersion);
        try
        {
            var config = await fill(next);
            plugin = plugin with { Config = config, Settings = SettingPlan.Initial(config), PluginReference = remote.Familiar };
            next.Write(plugin);
            // Renamed first, so that a crash leaves one of the two whole.
            Directory.Move(pluginPath, pluginPath + OldVersion);
            Directory.Move(next.Path, pluginPath);
            new PluginFolder(pluginPath + OldVersion).Delete();
        }
        finally
        {
            next.Delete();
        }

        return plugin;
    }

    /// <summary>Fills the new plugin's folder, which may take long, and then adds the plugin.</summary>
    private async Task AddAsync(string action, string name, string reference, Func<PluginFolder, Task<PluginConfig>> fill)
    {
        CheckFree(name);
        var plugin = new InstalledPlugin
        {
            Id = IdText.Host(RandomNumberGenerator.GetBytes(32)), Name = name, PluginReference = reference.Length > 0 ? reference : name,
        };
        var folder = FolderOf(plugin);
        try
        {
            Directory.CreateDirectory(folder.Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            var config = await fill(folder);
            plugin = plugin with { Config = config, Settings = SettingPlan.Initial(config) };
            using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
            CheckFree(name);
            folder.Write(plugin);
            plugins = [.. plugins, plugin];
        }
        catch
        {
            folder.Delete();
            throw;
        }

        Publish(action, plugin);
    }

    private void CheckFree(string name)
    {
        if (plugins.Any(other => other.Name == name))
            throw new ApiException(409, $"plugin \"{name}\" already exists");
    }

    /// <param name="change">Returns the changed plugin; null: it is gone.</param>
    private async Task ChangeAsync(string reference, Func<InstalledPlugin, Task<InstalledPlugin?>> change)
    {
        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        var before = Find(reference);
        var after = await change(before);
        if (after is not null)
            FolderOf(after).Write(after);
        plugins = [.. plugins.Where(other => other.Id != before.Id), .. after is null ? Array.Empty<InstalledPlugin>() : [after]];
    }

    private async Task CheckUnusedAsync(InstalledPlugin plugin, bool force)
    {
        if (!force && await userOf(plugin.Name) is { } user)
            throw new ApiException(409, $"plugin {plugin.Name} is in use by {user}");
    }

    /// <summary>Ends an upgrade that a crash has interrupted: the new version counts once the old one has been renamed.</summary>
    private static void EndUpgrade(PluginFolder next, string old)
    {
        if (Directory.Exists(old))
            next.Delete();
        else
            Directory.Move(next.Path, old);
    }

    private InstalledPlugin? Read(PluginFolder folder)
    {
        if (!folder.IsComplete)
        {
            folder.Delete(); // the daemon ended while it installed the plugin
            return null;
        }

        try
        {
            return folder.Read();
        }
        catch (Exception damage) when (!LoopWork.EndsProcess(damage))
        {
            services.Unreadable.Move(folder.Path, "a managed plugin", damage.Message);
            return null;
        }
    }

    private PluginFolder FolderOf(InstalledPlugin plugin) => new(Path.Combine(root, plugin.Id));

    private InstalledPlugin? FindOrNull(string reference) =>
        plugins.FirstOrDefault(plugin => plugin.Id == reference || IsNamed(plugin, reference))
        ?? (reference.Length >= 4
            && plugins.Where(plugin => plugin.Id.StartsWith(reference, StringComparison.Ordinal)).ToList() is [var only] ? only : null);

    private static bool IsNamed(InstalledPlugin plugin, string name) =>
        plugin.Name == name || (ImageReference.TryParse(name, out var reference, out _) && reference!.Familiar == plugin.Name);

    /// <summary>The name of a new plugin, with its tag.</summary>
    internal static string NameOf(string name)
    {
        var reference = ImageReference.Parse(name);
        return reference.Digest is null ? reference.Familiar : throw new ApiException(400, "a plugin's name cannot have a digest");
    }

    private void Publish(string action, InstalledPlugin plugin) =>
        services.Events.Publish(
            "plugin", action, plugin.Id, new Dictionary<string, string>(StringComparer.Ordinal) { ["name"] = plugin.Name });
}

internal static partial class InstalledPluginLog
{
    [LoggerMessage(60, LogLevel.Error, "Plugin {Name} is enabled but cannot be started")]
    internal static partial void PluginNotStarted(this ILogger log, Exception failure, string name);
}
