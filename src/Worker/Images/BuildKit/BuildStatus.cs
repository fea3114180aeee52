using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The progress of a build, in BuildKit's form. Every reader gets all of it from the beginning.</summary>
/// <param name="reference">The build's name. It is part of each step's digest, so that builds do not share steps.</param>
internal sealed class BuildStatus(string reference, TimeProvider time) : IProgress<BuildEvent>
{
    /// <summary>BuildKit's limit for the output of one step.</summary>
    private const int MaxOutputBytes = 2 << 20;

    /// <summary>The size of a message, in bytes, after which a new one begins. Clients refuse messages above 16 MiB.</summary>
    private const int MaxMessageBytes = 1 << 20;

    private const string BuildChecksUrl = "https://docs.docker.com/reference/build-checks/";

    private readonly Lock gate = new();
    private readonly List<StatusResponse> all = [];
    private readonly Dictionary<string, Vertex> steps = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> written = new(StringComparer.Ordinal);
    private TaskCompletionSource changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool hasEnded;
    private Vertex? last;
    private SourceFile? dockerfile;

    /// <summary>The lines of the Dockerfile that failed; null if the build has succeeded, or failed for another reason.</summary>
    internal (SourceFile File, IReadOnlyList<LineRange> Ranges)? FailedLines { get; private set; }

    /// <summary>The ID of the image, after the build has succeeded.</summary>
    internal string? Image { get; set; }

    public void Report(BuildEvent value)
    {
        lock (gate)
        {
            if (Convert(value, time.GetUtcNow().ToTimestamp()) is { } message)
                all.Add(message);
            Wake();
        }
    }

    /// <summary>Writes the numbers of steps and warnings into the build's record.</summary>
    internal void Count(HistoryRecord into)
    {
        lock (gate)
        {
            into.TotalSteps = steps.Count;
            into.CompletedSteps = steps.Values.Count(s => s.Completed is not null);
            into.CachedSteps = steps.Values.Count(s => s.Cached);
            into.Warnings = all.Sum(m => m.Warnings.Count);
        }
    }

    /// <summary>Lets the readers finish.</summary>
    internal void End()
    {
        lock (gate)
        {
            hasEnded = true;
            Wake();
        }
    }

    internal async IAsyncEnumerable<StatusResponse> ReadAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        for (var next = 0; ;)
        {
            var more = new StatusResponse();
            Task wait;
            bool isLast;
            lock (gate)
            {
                for (var bytes = 0; next < all.Count && bytes < MaxMessageBytes; next++)
                {
                    more.MergeFrom(all[next]);
                    bytes += all[next].CalculateSize();
                }
                (wait, isLast) = (changed.Task, hasEnded && next == all.Count);
            }
            if (more.Vertexes.Count + more.Logs.Count + more.Statuses.Count + more.Warnings.Count > 0)
                yield return more;
            else if (!isLast)
                await wait.WaitAsync(stop);
            if (isLast)
                yield break;
        }
    }

    private void Wake()
    {
        changed.TrySetResult();
        changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private StatusResponse? Convert(BuildEvent value, Timestamp now)
    {
        switch (value)
        {
            case StepBegan began:
                last = steps[began.Step] = new() { Digest = DigestOf(began.Step), Name = began.Name, Started = now };
                return new() { Vertexes = { last } };
            case StepEnded ended when steps.TryGetValue(ended.Step, out var step):
                step = steps[ended.Step] = new(step) { Completed = now, Cached = ended.IsCached, Error = ended.Error ?? "" };
                if (ended.Lines is { } lines && dockerfile is not null)
                    FailedLines ??= (dockerfile, [RangeOf(lines.First, lines.Last)]);
                return new() { Vertexes = { step } };
            case StepOutput output:
                return Log(output, now);
            case StepTransfer transfer:
                var status = new VertexStatus
                {
                    Id = transfer.Part, Vertex = DigestOf(transfer.Step), Name = transfer.Part, Current = transfer.Current,
                    Total = transfer.Total, Timestamp = now, Started = now,
                };
                if (transfer.IsComplete || (transfer.Total > 0 && transfer.Total <= transfer.Current))
                    status.Completed = now;
                return new() { Statuses = { status } };
            case DockerfileRead read:
                dockerfile = new() { Name = read.Path, Text = ByteString.CopyFromUtf8(read.Text), Language = "Dockerfile" };
                if (!read.Problems.IsEmpty)
                    FailedLines = (dockerfile, [.. read.Problems.Select(p => RangeOf(p.Line, p.Line))]);
                return new() { Warnings = { read.Warnings.Select(Warning) } };
            default:
                return null;
        }
    }

    private StatusResponse? Log(StepOutput output, Timestamp now)
    {
        var before = written.GetValueOrDefault(output.Step);
        if (before > MaxOutputBytes)
            return null;
        written[output.Step] = before + output.Text.Length;
        var text = before + output.Text.Length > MaxOutputBytes ? "[output clipped, log limit 2MiB reached]\n" : output.Text;
        return new()
        {
            Logs = { new VertexLog
            {
                Vertex = DigestOf(output.Step), Timestamp = now, Stream = (long)output.Stream, Text = ByteString.CopyFromUtf8(text),
            } },
        };
    }

    private VertexWarning Warning(DockerfileProblem hint) => new()
    {
        Vertex = last?.Digest ?? "",
        Level = 1,
        Summary = ByteString.CopyFromUtf8(hint.Message),
        Url = BuildChecksUrl,
        File = dockerfile,
        Ranges = { RangeOf(hint.Line, hint.Line) },
    };

    private static LineRange RangeOf(int first, int last) =>
        new() { First = new() { Line = first }, Last = new() { Line = Math.Max(first, last) } };

    private string DigestOf(string step) =>
        "sha256:" + System.Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{reference}/{step}")));
}
