using System.Collections.Concurrent;
using System.CommandLine;
using System.Text;
using System.Threading.Channels;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary><c>orch stack logs</c>: the logs of all services of a stack, with one request for each service.</summary>
/// <remarks>The requests write to channels, and only the merge prints.</remarks>
internal sealed class StackLogs(Invocation call, ServiceLogFlags flags)
{
    private const int BufferedLines = 256;

    private readonly LogNames names = flags.Names(call);
    private readonly List<Task> producers = [];
    private readonly ConcurrentQueue<string> results = [];
    private int exitCode;

    internal static Command Create(Shell shell)
    {
        var flags = new ServiceLogFlags();
        var name = Flags.One("STACK");
        return new Command("logs", "Fetch the logs of all services in the stack").WithAction(
            shell, [.. flags.All, name], (call, stop) => new StackLogs(call, flags).RunAsync(call.Get(name), stop));
    }

    internal async Task<int> RunAsync(string stack, CancellationToken stop)
    {
        flags.Check(call);
        var filters = Flags.Filters(null, ("label", $"{StackSpec.NamespaceLabel}={stack}"));
        var services = await call.ServicesAsync(filters, stop);
        if (services.Count == 0)
            throw new CommandException($"nothing found in stack: {stack}");
        services = flags.Common.Follows(call) ? services : [.. services, .. await ListRemovedAsync(stack, services, stop)];
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            List<ChannelReader<Line>> sources = flags.Common.Follows(call)
                ? [Start(lines => FollowAsync(filters, lines, ends.Token))]
                : [.. services.OrderBy(s => s.Spec.Name, StringComparer.Ordinal).Select(s => Start(to => ReadAsync(s, to, ends.Token)))];
            await MergeAsync(sources, stop);
            await Task.WhenAll(producers);
            await call.WarnAsync([.. results.OrderDescending(StringComparer.Ordinal)]);
            return exitCode;
        }
        finally
        {
            await ends.CancelAsync();
            await Task.WhenAll(producers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The services that the stack's last deploy had, and its rollback has removed. Their logs show why it has failed.</summary>
    private async Task<IEnumerable<Service>> ListRemovedAsync(string stack, IReadOnlyList<Service> present, CancellationToken stop) =>
        await call.Client.DeploysAsync(stack, stop) is [{ IsRollback: false, Step.State: DeployState.RollingBack } deploy, ..]
            ? deploy.Steps.SelectMany(step => step.Services).ExceptBy(present.Select(service => service.Id), member => member.Id)
                .Select(member => new Service { Id = member.Id, Spec = new() { Name = member.Name }, PendingDelete = true })
            : [];

    private ChannelReader<Line> Start(Func<ChannelWriter<Line>, Task> produce)
    {
        var channel = Channel.CreateBounded<Line>(BufferedLines);
        producers.Add(ProduceAsync());
        return channel.Reader;

        async Task ProduceAsync()
        {
            try
            {
                await produce(channel.Writer);
            }
            finally
            {
                channel.Writer.Complete();
            }
        }
    }

    /// <summary>Follows each service, also those that a later deploy adds, until the stack is removed.</summary>
    private async Task FollowAsync(Dictionary<string, IReadOnlyList<string>> filters, ChannelWriter<Line> lines, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var readers = new Dictionary<ServiceId, Task>();
        await using var watch = new ClusterWatch(call.Client, filters, tasks: null);
        try
        {
            do
            {
                await watch.WaitForChangeAsync(TimeSpan.FromSeconds(1), call.Shell.Time, stop);
                foreach (var service in watch.Services.Where(s => !readers.ContainsKey(s.Id)))
                    readers[service.Id] = ReadAsync(service, lines, ends.Token);
            }
            while (!readers.Values.All(reader => reader.IsCompleted));
            await Task.WhenAll(readers.Values);
        }
        finally
        {
            await ends.CancelAsync();
            await Task.WhenAll(readers.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The failure of one service's log is passed on as a line, and the other logs go on.</summary>
    private async Task ReadAsync(Service service, ChannelWriter<Line> lines, CancellationToken stop)
    {
        var path = flags.Path(call, $"/services/{service.Id}/logs", flags.Common with { NeedsTimes = true });
        var search = flags.BeginSearch(call);
        try
        {
            await LogLines.ReadAsync(
                call.Client, path, service.Spec.TaskTemplate,
                (kind, text) => search?.Take(kind, text) == false
                    ? Task.CompletedTask
                    : lines.WriteAsync(new(kind, text.ToArray()), stop).AsTask(),
                stop);
            if (search is not null)
                results.Enqueue(search.Describe());
        }
        catch (EngineException e) when (e.Status == 404 && service.PendingDelete)
        {
            return; // its removal has ended meanwhile
        }
        catch (Exception e) when (!stop.IsCancellationRequested
            && e is EngineException or EngineUnreachableException or IOException or InvalidDataException)
        {
            await lines.WriteAsync(new(2, []) { Failure = $"{service.Spec.Name}: {e.Message}" }, stop);
        }
    }

    /// <summary>Each source is in the order of time, so the oldest of their next lines comes next.</summary>
    private async Task MergeAsync(List<ChannelReader<Line>> sources, CancellationToken stop)
    {
        var next = new PriorityQueue<Line, (string Time, int Source)>(
            new ComparisonBy<(string Time, int Source)>((a, b) => string.CompareOrdinal(a.Time, b.Time) is not 0 and var order
                ? order
                : a.Source.CompareTo(b.Source)));
        using var output = new LogOutput(call.Shell.RawOut, call.Shell.RawError);
        for (var source = 0; source < sources.Count; source++)
            await TakeAsync(source);
        while (next.TryDequeue(out var line, out var at))
        {
            await PrintAsync(line, output, stop);
            await TakeAsync(at.Source);
        }

        async Task TakeAsync(int source)
        {
            var arrives = sources[source].WaitToReadAsync(stop);
            if (!arrives.IsCompleted)
                output.Flush();
            if (await arrives && sources[source].TryRead(out var line))
                next.Enqueue(line, (Encoding.ASCII.GetString(line.Text, 0, line.TimeLength), source));
        }
    }

    private async Task PrintAsync(Line line, LogOutput output, CancellationToken stop)
    {
        if (line.Failure is { } failure)
        {
            output.Flush();
            exitCode = 1;
            await call.WarnAsync([failure]);
            return;
        }

        if (line.Kind == LogFrames.NoticeKind)
        {
            output.Flush();
            await LogLines.WriteNoticeAsync(call, line.Text);
            return;
        }

        var withTime = flags.Common.Timestamps(call);
        ReadOnlyMemory<byte> text = line.Text.AsMemory(withTime ? 0 : line.TimeLength);
        text = flags.IsRaw(call) ? text : await names.PrefixAsync(text, withTime, stop);
        output.Write(line.Kind, LogLines.WithLineEnd(text).Span);
    }

    /// <param name="Text">Begins with a timestamp of fixed width in UTC, which therefore sorts as text.</param>
    private sealed record Line(int Kind, byte[] Text)
    {
        internal string? Failure { get; init; }

        /// <summary>The length of the timestamp and the space after it.</summary>
        internal int TimeLength => Text is [>= (byte)'0' and <= (byte)'9', ..] ? Array.IndexOf(Text, (byte)' ') + 1 : 0;
    }
}
