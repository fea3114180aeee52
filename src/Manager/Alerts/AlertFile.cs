using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Alerts;

/// <summary>The alerts that fire outside the replicated state. A disk that fails costs their ends after a restart, but no alert.</summary>
/// <param name="directory">The manager's own. If it does not exist, the alerts are kept in memory.</param>
internal sealed class AlertFile(string directory, ILogger log)
{
    private readonly string path = Path.Combine(directory, "alerts.json");

    internal IReadOnlyList<Alert> All { get => field ??= Read(); private set; }

    /// <summary>False if an alert with its key is there.</summary>
    internal bool Add(Alert alert)
    {
        if (All.Any(known => known.Key == alert.Key))
            return false;
        Write([.. All, alert]);
        return true;
    }

    internal void Remove(Alert alert) => Write([.. All.Where(known => known.Key != alert.Key)]);

    private IReadOnlyList<Alert> Read()
    {
        try
        {
            return File.Exists(path) ? ModelJson.Read<AlertOverview>(File.ReadAllBytes(path)).Alerts : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            log.AlertFileUnusable(path, e.Message);
            return [];
        }
    }

    private void Write(IReadOnlyList<Alert> alerts)
    {
        All = alerts;
        try
        {
            if (Directory.Exists(directory))
                AtomicFile.Replace(path, ModelJson.Write(new AlertOverview { Alerts = alerts }));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.AlertFileUnusable(path, e.Message);
        }
    }
}
