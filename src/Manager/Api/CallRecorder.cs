using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Masking;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Adds the calls that write no log entry to the audit trail, and keeps the users' last use. It writes one entry a second at most, so
/// no client can load the journal through it. The daemon's log has every call, also those that are merged or dropped here.
/// </summary>
/// <param name="cluster">Returns null while no manager runs here.</param>
/// <param name="storedValues">Returns the mask of the stored values that this node knows.</param>
/// <param name="log">Of the category <see cref="LogFilter.AuditCategory"/>.</param>
public sealed class CallRecorder(Func<ICluster?> cluster, Func<ValueMask> storedValues, ILogger log, TimeProvider time)
{
    private const int MaxPendingOfClient = 50;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1), UsePrecision = TimeSpan.FromMinutes(1);

    private readonly Lock guard = new();
    private readonly Wakeup wakeup = new();
    private List<AuditRecord> calls = [];
    private Dictionary<string, UserUse> uses = new(StringComparer.Ordinal);

    public void Add(AuditedCall call)
    {
        var state = cluster()?.Current;
        var record = Describe(call, state, storedValues());
        AuditEvents.Write(log, record);
        if (state is not null)
            Add(record);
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

    private static AuditRecord Describe(AuditedCall call, ClusterState? state, ValueMask stored)
    {
        var record = call is { IsRefused: false, Action: var (type, verb) }
            ? new AuditRecord(0, call.At, call.Client, type, verb, call.Reference, call.Subject?.Name ?? call.Reference)
            {
                Detail = call.Detail is { } detail ? Mask([detail]) : null,
            }
            : new(0, call.At, call.Client, "api", AuditRecord.Refuse, call.Request, call.Text) { Detail = call.Purpose };
        return record with
        {
            ClientAddress = call.Address,
            Stack = call.Subject?.Stack,
            Command = call.Program is { Command: [_, ..] command } ? Mask(command) : null,
        };

        string Mask(IReadOnlyList<string> words) =>
            CommandMask.Describe(words, stored, state, [.. call.Subject?.Env ?? [], .. call.Program?.Env ?? []]);
    }

    private void Add(AuditRecord record)
    {
        lock (guard)
        {
            var own = calls.FindAll(other => other.Owner == record.Owner);
            if (own.Count < MaxPendingOfClient && !own.Exists(other => other with { At = record.At } == record))
                calls.Add(record);
        }

        wakeup.Set();
    }
}
