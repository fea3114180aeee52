using System.IO.Pipelines;
using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Dashboard;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>
/// Serves <c>GET /own/troubles</c>: the cluster's failures, by the rules of <c>orch top</c>. Each line lists all current failures. The
/// cluster is watched only while a page is open.
/// </summary>
internal sealed class DashboardFailureRoutes(Invocation call)
{
    /// <summary>The minimum time between two evaluations of the cluster, however fast it changes.</summary>
    private static readonly TimeSpan MinUpdateInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The interval of evaluations without a change, because some failures begin or end with time alone.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    internal void Map(DashboardRoutes routes) => routes.MapStream("GET /own/troubles", StreamAsync);

    private async Task StreamAsync(PipeWriter page, CancellationToken stop)
    {
        var all = new Dictionary<string, IReadOnlyList<string>>();
        await using var watch = new ClusterWatch(call.Client, all, all) { WithNodes = true, IsBrief = true };
        var volumes = new VolumePoll(call.Client, call.Shell.Time);
        byte[]? lastSent = null;
        try
        {
            while (true)
            {
                await watch.WaitForChangeAsync(RefreshInterval, call.Shell.Time, stop);
                var line = Line(ClusterFailurePlan.Find(await TopCommand.SnapshotAsync(watch, volumes, stop), call.Now));
                if (lastSent is null || !line.AsSpan().SequenceEqual(lastSent))
                    await page.WriteAsync(lastSent = line, stop);
                await Task.Delay(MinUpdateInterval, call.Shell.Time, stop);
            }
        }
        catch (Exception away) when (away is EngineUnreachableException or EngineException)
        {
            // The page watches the cluster too, shows that the manager is unreachable, and reconnects.
        }
    }

    internal static byte[] Line(IReadOnlyList<ClusterFailure> failures)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartArray();
            foreach (var failure in failures)
                Write(json, failure);
            json.WriteEndArray();
        }

        text.WriteByte((byte)'\n');
        return text.ToArray();
    }

    private static void Write(Utf8JsonWriter json, ClusterFailure failure)
    {
        json.WriteStartObject();
        json.WriteString("Kind", failure.IsNode ? "node" : "service");
        json.WriteString("ID", failure.OwnerId);
        json.WriteString("Name", failure.Name);
        json.WriteString("Cause", failure.Cause.ToString());
        json.WriteString("Reason", failure.Reason);
        json.WriteNumber("Times", failure.Times);
        WriteTime("Since", failure.Since);
        WriteTime("Next", failure.Next);
        if (failure.GivenUp is { } why)
            json.WriteString("GivenUp", why);
        if (failure.Ended is { } ended)
            json.WriteString("Ended", ended.Value);
        json.WriteStartArray("Tasks");
        foreach (var task in failure.Tasks)
            json.WriteStringValue(task.Value);
        json.WriteEndArray();
        json.WriteEndObject();

        void WriteTime(string name, DateTimeOffset? at)
        {
            if (at is { } time)
                json.WriteString(name, time);
        }
    }
}
