using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.AppArmor;

/// <summary>The parts of the host that <see cref="AppArmorHost"/> uses.</summary>
/// <param name="IsLoaded">Whether the kernel has a profile; null if its list cannot be read.</param>
/// <param name="IsUnconfined">Whether the process with a pid has no profile.</param>
/// <param name="UnsupportedReason">The reason why this host is not equipped to load profiles; null if it is.</param>
/// <param name="Load">Loads the default profile, and returns the reason if that fails.</param>
internal sealed record AppArmorKernel(
    Func<string, bool?> IsLoaded, Func<int, bool> IsUnconfined, Func<string?> UnsupportedReason, Func<Task<string?>> Load);

/// <summary>
/// AppArmor on this host: keeps the default profile loaded, and finds the profile of each process of a container. Where the default profile
/// cannot be loaded, containers that name no profile run unconfined. Thread-safe.
/// </summary>
public sealed class AppArmorHost
{
    private readonly AppArmorKernel? kernel;
    private readonly NodeConditions conditions;
    private readonly Lock guard = new();
    private Task loading = Task.CompletedTask;
    private volatile string? problem;

    /// <param name="kernel">Null: the kernel does not use AppArmor.</param>
    internal AppArmorHost(AppArmorKernel? kernel, NodeConditions conditions) => (this.kernel, this.conditions) = (kernel, conditions);

    internal static AppArmorHost Disabled { get; } = new(kernel: null, new(TimeProvider.System));

    /// <summary>Whether new containers get the default profile.</summary>
    internal bool Confines => kernel is not null && problem is null;

    /// <summary>A warning if the kernel uses AppArmor, and containers run unconfined nevertheless.</summary>
    internal string? Problem => problem is { } reason ? $"containers run without an AppArmor profile: {reason}" : null;

    /// <summary>Begins to load the default profile, so that the first container need not wait for it.</summary>
    internal static AppArmorHost Open(NodeConditions conditions)
    {
        if (!SecurityModules.IsAppArmorEnabled())
            return Disabled;
        var real = new AppArmorKernel(
            SecurityModules.IsAppArmorProfileLoaded, SecurityModules.IsUnconfined, AppArmorParser.UnsupportedReason,
            AppArmorParser.LoadAsync);
        var host = new AppArmorHost(real, conditions);
        _ = host.LoadAsync(real); // kept in the field loading
        return host;
    }

    /// <summary>Returns the profile for a container's first process, after loading it if it is the default; null: none.</summary>
    /// <exception cref="RuntimeException">The container names a profile that the kernel does not have.</exception>
    internal async ValueTask<string?> PrepareAsync(HostConfig host)
    {
        var (requested, profile) = (AppArmorPlan.Requested(host), Choose(host));
        if (profile == AppArmorModes.Unconfined)
            return null;
        if (kernel is null)
            return requested is null ? null : throw new RuntimeException(AppArmorPlan.NotEnabled(requested));
        if (profile != AppArmorPlan.DefaultProfile)
        {
            return kernel.IsLoaded(profile) != false
                ? profile
                : throw new RuntimeException(
                    $"AppArmor profile '{profile}' is not loaded on this host: load it with apparmor_parser -r FILE");
        }

        if (problem is not null || kernel.IsLoaded(profile) != true)
            await LoadAsync(kernel);
        if (problem is not { } reason)
            return profile;
        return requested is null ? null : throw new RuntimeException($"AppArmor profile '{requested}' cannot be loaded: {reason}");
    }

    /// <summary>
    /// Returns the profile for a further process; null: none. A container is unconfined if an earlier release has started it, or if its
    /// profile was unloaded. Its further processes are too, or they could not signal or inspect its others.
    /// </summary>
    internal string? ForExec(HostConfig host, int firstPid)
    {
        if (kernel is null || kernel.IsUnconfined(firstPid))
            return null;
        var profile = Choose(host);
        return profile == AppArmorModes.Unconfined || (profile == AppArmorPlan.DefaultProfile && problem is not null) ? null : profile;
    }

    /// <summary>The profile that inspect shows: that of the running container, else that of its next start.</summary>
    /// <param name="firstPid">0: the container is not running.</param>
    internal string Describe(HostConfig host, int firstPid) => kernel is null ? "" : ForExec(host, firstPid) ?? AppArmorModes.Unconfined;

    private string Choose(HostConfig host) => AppArmorPlan.Choose(host, name => kernel?.IsLoaded(name) == true);

    /// <summary>Containers that start at the same time share one run of the parser.</summary>
    private Task LoadAsync(AppArmorKernel host)
    {
        lock (guard)
            return loading.IsCompleted ? loading = Task.Run(() => LoadMissingAsync(host)) : loading;
    }

    /// <summary>Keeps a profile that is loaded already, because the operator may have put another one in its place.</summary>
    private async Task LoadMissingAsync(AppArmorKernel host)
    {
        var unsupportedReason = host.UnsupportedReason();
        problem = host.IsLoaded(AppArmorPlan.DefaultProfile) == true ? null : unsupportedReason ?? await host.Load();

        // A host without AppArmor's tools has chosen not to use it. That is no fault, so only info warns of it.
        conditions.Set(ConditionTypes.AppArmorFailed, "", unsupportedReason is null ? Problem : null);
    }
}
