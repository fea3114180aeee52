using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Adds the calls that write no log entry to the audit trail, and keeps the users' last use. It writes one entry a second at most, so
/// no client can load the journal through it. The daemon's log has every call, also those that are merged or dropped here.
/// </summary>
/// <param name="cluster">Returns null while no manager runs here.</param>
public sealed class CallRecorder(Func<ICluster?> cluster, TimeProvider time)
{
    private const int MaxPendingOfClient = 50;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1), UsePrecision = TimeSpan.FromMinutes(1);

    private readonly Lock guard = new();
    private readonly Wakeup wakeup = new();
    private List<AuditRecord> calls = [];
    private Dictionary<string, UserUse> uses = new(StringComparer.Ordinal);

    public void Add(AuditedCall call)
    {
        if (cluster() is not null && Describe(call) is var (type, action, name))
        {
            var shown = call.IsRefused ? call.Text : call.SubjectName ?? name;
            Add(new AuditRecord(0, call.At, call.Client, type, action, name, shown) { ClientAddress = call.Address });
        }
    }

    public void Add(UserUse use)
    {
        if (cluster()?.Current.UserUses.GetValueOrDefault(use.UserId)?.At > use.At - UsePrecision)
            return;
        lock (guard)
            uses[use.UserId] = use;
        wakeup.Set();
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await wakeup.WaitAsync(stop);
            await FlushAsync(stop);
            await Task.Delay(Interval, time, stop);
        }
    }

    internal async Task FlushAsync(CancellationToken stop)
    {
        RecordCalls command;
        lock (guard)
        {
            command = new() { At = time.GetUtcNow(), Calls = calls, Uses = [.. uses.Values] };
            (calls, uses) = ([], new(StringComparer.Ordinal));
        }

        if (command.Calls.Count + command.Uses.Count == 0 || cluster() is not { } target)
            return;
        try
        {
            await target.ProposeAsync(command, stop);
        }
        catch (ClusterUnavailableException)
        {
            // They wait for a leader. A record that was written after all appears twice.
            foreach (var call in command.Calls)
                Add(call);
            foreach (var use in command.Uses)
                Add(use);
        }
    }

    /// <summary>Null for a call that has failed, or whose change Apply records.</summary>
    private static (string Type, string Action, string Name)? Describe(AuditedCall call) =>
        call.IsRefused ? ("api", AuditRecord.Refuse, call.Request)
        : call.Status >= 400 ? null
        : call.Route switch
        {
            "POST /containers/{id}/exec" => ("container", "exec", call.Subject),
            "POST /containers/{id}/attach" or "GET /containers/{id}/attach/ws" => ("container", "attach", call.Subject),
            "PUT /containers/{id}/archive" => ("container", "copy-to", call.Subject),
            "GET /containers/{id}/archive" or "GET /containers/{id}/export" => ("container", "copy-from", call.Subject),
            "POST /orch/services/{id}/forward" => ("service", "forward", call.Subject),
            "PUT /orch/volumes/{name}/archive" => ("volume", "copy-to", call.Subject),
            "GET /orch/volumes/{name}/archive" or "GET /orch/volumes/{name}/snapshots/{id}/file" => ("volume", "copy-from", call.Subject),
            "POST /build" or "POST /orch/build" => ("image", "build", call.Subject),
            "POST /images/{name*}/tag" => ("image", "tag", call.Subject),
            "POST /images/{name*}/push" => ("image", "push", call.Subject),
            "POST /orch/swarm/backup" => ("swarm", "backup", ""),
            _ => null,
        };

    private void Add(AuditRecord record)
    {
        lock (guard)
        {
            var own = calls.FindAll(other => other.By == record.By);
            if (own.Count < MaxPendingOfClient && !own.Exists(other => other with { At = record.At } == record))
                calls.Add(record);
        }

        wakeup.Set();
    }
}
