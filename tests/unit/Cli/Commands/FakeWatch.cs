using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>One response to <c>GET /orch/watch</c>, with verdicts if the client waits for a change.</summary>
internal sealed class FakeWatch(HttpContext http, TimeProvider time)
{
    private readonly Dictionary<string, Service> services = [];
    private readonly Dictionary<string, ServiceTask> tasks = [];
    private readonly FakeVerdicts verdicts = new();

    private readonly ChangeScope scope = new(ulong.TryParse(http.Request.Query["since"], out var since) ? since : null, time.GetUtcNow())
    {
        IsRollback = http.Request.Query["change"] == "rollback", IsScaling = http.Request.Query["change"] == "scale",
        Monitor = (string?)http.Request.Query["monitor"] is { } period
            ? TimeSpan.FromMilliseconds(long.Parse(period[..^2], CultureInfo.InvariantCulture))
            : null,
    };

    /// <summary>Sends the line again and again, because a verdict changes with time.</summary>
    /// <param name="read">Returns the next changes.</param>
    internal async Task RepeatAsync(Func<Task<WatchedChanges>> read)
    {
        while (!http.RequestAborted.IsCancellationRequested)
        {
            await SendAsync(await read());
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, http.RequestAborted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The objects replace all earlier ones.</summary>
    internal WatchedChanges Replace(WatchedChanges all) => all with
    {
        Gone = [.. services.Keys.Except(all.Services.Select(s => s.Id.Value)), .. tasks.Keys.Except(all.Tasks.Select(t => t.Id.Value))],
    };

    internal async Task SendAsync(WatchedChanges changes)
    {
        foreach (var service in changes.Services)
            services[service.Id.Value] = service;
        foreach (var task in changes.Tasks)
            tasks[task.Id.Value] = task;
        foreach (var id in changes.Gone)
            _ = services.Remove(id) || tasks.Remove(id);
        if (http.Request.Query.ContainsKey("change"))
            changes = changes with { Services = [.. services.Values.Select(Judge)] };
        await http.Response.WriteAsync(Encoding.UTF8.GetString(ModelJson.Write(changes)) + "\r\n");
        await http.Response.Body.FlushAsync();
    }

    private Service Judge(Service service) =>
        verdicts.AddTo(service, tasks.Values.Where(task => task.ServiceId == service.Id), scope, time.GetUtcNow());
}
