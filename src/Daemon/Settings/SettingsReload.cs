using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine;

namespace Orchestrator.Daemon.Settings;

/// <summary>Puts the changed configuration file into effect while the daemon runs.</summary>
/// <param name="inForce">The settings with which the daemon has started.</param>
/// <param name="apply">Receives the new options. Only those of live settings may differ from the former ones.</param>
internal sealed class SettingsReload(DaemonStartup startup, LoadedSettings inForce, Action<DaemonOptions> apply, ILogger log)
{
    private readonly Lock guard = new();
    private ImmutableSortedDictionary<string, ImmutableArray<string>> values = inForce.Values;

    /// <summary>Receives the differences between the file and the settings in force.</summary>
    internal required NodeConditions Conditions { get; init; }

    /// <summary>Reads the file again. With a problem in it, nothing changes.</summary>
    internal void Run(DateTimeOffset now)
    {
        lock (guard)
        {
            try
            {
                var next = startup.Load(now);
                if (next.Problems.IsEmpty)
                    Use(next);
                else
                    Refuse(string.Join("; ", next.Problems));
            }
            catch (Exception failure)
            {
                Refuse(failure.ToString()); // this is a signal handler: the exception would end the daemon
            }
        }
    }

    private void Refuse(string problems)
    {
        log.NotReloaded(problems);
        Conditions.Set(
            ConditionTypes.SettingsNotApplied, "", $"the changed settings are not valid, so the previous ones stay in effect: {problems}");
    }

    private void Use(LoadedSettings next)
    {
        foreach (var warning in next.Warnings)
            log.SettingWithoutEffect(warning);
        var plan = SettingsPlan.Reload(values, next.Values);
        apply(next.Options);
        // The other settings keep the values of the start, so that the next reload names them again.
        foreach (var key in plan.Live)
            values = next.Values.TryGetValue(key, out var given) ? values.SetItem(key, given) : values.Remove(key);
        log.Reloaded(plan.Live.IsEmpty ? "nothing" : string.Join(", ", plan.Live));
        if (!plan.AfterRestart.IsEmpty)
            log.NeedsRestart(string.Join(", ", plan.AfterRestart));
        Conditions.Set(ConditionTypes.SettingsNotApplied, "", plan.AfterRestart.IsEmpty
            ? null
            : $"these settings keep their previous values until the daemon is restarted: {string.Join(", ", plan.AfterRestart)}");
    }

    /// <summary>The event <c>daemon reload</c>, with the settings that are in force now, as Docker writes them.</summary>
    internal static EventMessage Event(string daemon, string hostname, EngineSettings settings) => new()
    {
        Type = "daemon",
        Action = "reload",
        Actor = new()
        {
            Id = daemon,
            Attributes = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["name"] = hostname,
                ["debug"] = settings.Debug ? "true" : "false",
                ["labels"] = List(settings.Labels),
                ["insecure-registries"] = List(settings.Registries.Insecure),
                ["registry-mirrors"] = List(settings.Registries.Mirrors),
                ["max-concurrent-downloads"] = Number(settings.Registries.MaxDownloads),
                ["max-concurrent-uploads"] = Number(settings.Registries.MaxUploads),
                ["max-download-attempts"] = Number(settings.Registries.Attempts),
                ["default-ipc-mode"] = settings.ContainerDefaults.EffectiveIpcMode,
                ["default-shm-size"] = Number(settings.ContainerDefaults.EffectiveShmSize),
                ["default-runtime"] = "orch",
                ["runtimes"] = "orch",
                ["live-restore"] = "true",
            },
        },
    };

    private static string List(IEnumerable<string> texts) => $"[{string.Join(',', texts.Select(t => $"\"{JsonEncodedText.Encode(t)}\""))}]";

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
