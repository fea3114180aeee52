using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Threading.Channels;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>Follows the log of one service or task at a time, and reports its lines.</summary>
internal sealed class TopLog(Invocation call, ChannelWriter<TopMessage> to) : IAsyncDisposable
{
    /// <summary>Lines that are read from before the log was opened.</summary>
    private const string TailLines = "200";

    /// <summary>Lines that are kept while the log is open.</summary>
    private const int MaxLines = 5000;

    /// <summary>The delay between two attempts to reconnect after the connection broke.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private CancellationTokenSource? leaving;
    private Task following = Task.CompletedTask;

    /// <summary>The service or task of the log that is open; null: none.</summary>
    internal Subject? Open { get; private set; }

    internal static ImmutableArray<string> Add(ImmutableArray<string> known, ImmutableArray<string> more) =>
        [.. known.Concat(more).Skip(Math.Max(0, known.Length + more.Length - MaxLines))];

    /// <summary>Opens the log of a subject, or none, and closes the one that was open. Returns whether that changed anything.</summary>
    internal async Task<bool> OpenAsync(Subject? subject)
    {
        if (subject == Open)
            return false;
        await DisposeAsync();
        Open = subject;
        if (subject is not null)
        {
            leaving = new();
            following = FollowAsync(subject, leaving.Token);
        }

        return true;
    }

    public async ValueTask DisposeAsync()
    {
        if (leaving is null)
            return;
        await leaving.CancelAsync();
        await following;
        leaving.Dispose();
        leaving = null;
    }

    private async Task FollowAsync(Subject subject, CancellationToken stop)
    {
        try
        {
            await Task.Yield();
            DateTimeOffset? broke = null;
            while ((broke = await ReadAsync(subject, broke, stop)) is not null)
                await Task.Delay(RetryDelay, call.Shell.Time, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The user has left the log.
        }
    }

    /// <param name="since">When the connection broke, so that the log goes on there; null: it has not been read yet.</param>
    /// <returns>When the connection broke, or null at the end of the log.</returns>
    private async Task<DateTimeOffset?> ReadAsync(Subject subject, DateTimeOffset? since, CancellationToken stop)
    {
        try
        {
            await CopyAsync(subject, since, stop);
            await ReportAsync(subject, "(the log has ended)", stop);
            return null;
        }
        catch (EngineException refused)
        {
            await ReportAsync(subject, $"(the log cannot be read: {refused.Message})", stop);
            return null;
        }
        catch (EngineUnreachableException)
        {
            return since ?? call.Now; // the screen's first line says that the daemon does not answer
        }
        catch (Exception broken) when (broken is IOException or InvalidDataException)
        {
            stop.ThrowIfCancellationRequested();
            return call.Now;
        }
    }

    private async Task CopyAsync(Subject subject, DateTimeOffset? since, CancellationToken stop)
    {
        var isService = subject.Kind == SubjectKind.Service;
        var spec = isService
            ? (await call.ServiceAsync(subject.Id, stop)).Spec.TaskTemplate
            : (await call.Client.GetAsync<ServiceTask>($"/tasks/{subject.Id}", stop)).Spec;
        var path = EngineClient.Query(
            $"/{(isService ? "services" : "tasks")}/{subject.Id}/logs",
            ("stdout", "1"), ("stderr", "1"), ("follow", "1"), ("details", isService ? "1" : null),
            since is { } at
                ? ("since", (at.ToUnixTimeMilliseconds() / 1000m).ToString(CultureInfo.InvariantCulture))
                : ("tail", TailLines));
        using var response = await call.Client.OpenAsync(HttpMethod.Get, path, null, stop);
        await using var stream = await response.Content.ReadAsStreamAsync(stop);
        if (spec.ContainerSpec?.Tty == true)
        {
            using var text = new StreamReader(stream, Encoding.UTF8);
            while (await text.ReadLineAsync(stop) is { } line)
                await ReportAsync(subject, line, stop);
            return;
        }

        var names = new LogNames(call) { NoTaskIds = true };
        await LogDemultiplexer.CopyAsync(stream, async (_, frame) =>
        {
            var text = isService ? await names.PrefixAsync(frame, timestamps: false, stop) : frame;
            await ReportAsync(subject, Encoding.UTF8.GetString(text.Span), stop);
        }, stop);
    }

    private async Task ReportAsync(Subject subject, string text, CancellationToken stop) => await to.WriteAsync(
        new TopMessage.Logged(subject, [.. text.TrimEnd('\n').Split('\n').Select(l => DisplayText.Clean(l.TrimEnd('\r')))]), stop);
}
