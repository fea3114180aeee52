using System.IO.Pipelines;
using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Dashboard;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>
/// Serves <c>GET /own/troubles</c>: the cluster's failures, by the rules of <c>orch top</c>. Each line lists all current failures. The
/// cluster is watched only while a page is open.
/// </summary>
internal sealed class TroubleCalls(Invocation call)
{
    /// <summary>The minimum time between two evaluations of the cluster, however fast it changes.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>The interval of evaluations without a change, because some failures begin or end with time alone.</summary>
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(5);

    internal void Map(DashboardRoutes routes) => routes.Following("GET /own/troubles", TellAsync);

    private async Task TellAsync(PipeWriter page, CancellationToken stop)
    {
        var all = new Dictionary<string, IReadOnlyList<string>>();
        await using var watch = new ClusterWatch(call.Client, all, all) { WithNodes = true, IsBrief = true };
        byte[]? told = null;
        try
        {
            while (true)
            {
                await watch.ChangeAsync(Look, call.Shell.Time, stop);
                var line = Line(TroublePlan.Of(TopCommand.Sight(watch), call.Now));
                if (told is null || !line.AsSpan().SequenceEqual(told))
                    await page.WriteAsync(told = line, stop);
                await Task.Delay(Pause, call.Shell.Time, stop);
            }
        }
        catch (Exception away) when (away is EngineUnreachableException or EngineException)
        {
            // The page watches the cluster too, shows that the manager is unreachable, and reconnects.
        }
    }

    internal static byte[] Line(IReadOnlyList<Trouble> troubles)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartArray();
            foreach (var trouble in troubles)
                Write(json, trouble);
            json.WriteEndArray();
        }

        text.WriteByte((byte)'\n');
        return text.ToArray();
    }

    private static void Write(Utf8JsonWriter json, Trouble trouble)
    {
        json.WriteStartObject();
        json.WriteString("Kind", trouble.IsNode ? "node" : "service");
        json.WriteString("ID", trouble.OwnerId);
        json.WriteString("Name", trouble.Name);
        json.WriteString("Cause", trouble.Cause.ToString());
        json.WriteString("Reason", trouble.Reason);
        json.WriteNumber("Times", trouble.Times);
        WriteTime("Since", trouble.Since);
        WriteTime("Next", trouble.Next);
        if (trouble.GivenUp is { } why)
            json.WriteString("GivenUp", why);
        if (trouble.Ended is { } ended)
            json.WriteString("Ended", ended.Value);
        json.WriteStartArray("Tasks");
        foreach (var task in trouble.Tasks)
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
