using System.IO.Compression;
using System.Net.Http.Headers;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Metrics.Otlp.Messages;
using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Metrics.Otlp;

/// <summary>Sends the daemon's metrics to a collector, one report after the other.</summary>
/// <param name="read">Reads the metrics for the next report.</param>
internal sealed class ExportLoop(OtlpSettings settings, Func<CancellationToken, Task<ExportMetricsServiceRequest>> read,
    HttpMessageInvoker http, TimeProvider time, ILogger log)
{
    private const string Protobuf = "application/x-protobuf";
    private const int MaxResponseBytes = 64 << 10;
    private const int GrpcPort = 4317;

    /// <summary>A client that talks to the collector only.</summary>
    internal static HttpMessageInvoker Client(OtlpSettings settings)
    {
        // The proxy for registries does not reach a collector on this host.
        var handler = HttpHandlers.Create(settings.Address.IsLoopback ? null : HttpClient.DefaultProxy);
        handler.PooledConnectionLifetime = TimeSpan.FromMinutes(5); // then its name is looked up again
        return new(handler);
    }

    /// <summary>Receives the problem of a collector that does not take the reports.</summary>
    internal NodeConditions? Conditions { get; init; }

    internal async Task RunAsync(CancellationToken stop)
    {
        var work = new LoopWork("metrics export", time, log);
        var start = time.GetTimestamp();
        var memory = ExportState.None;
        while (true)
        {
            var wait = settings.Interval;
            await work.TryAsync("reading the metrics", async () =>
            {
                var began = time.GetTimestamp();
                var outcome = await ReportAsync(stop);
                var plan = ExportPlan.After(memory, outcome, time.GetElapsedTime(began), settings.Interval, time.GetElapsedTime(start));
                if (plan.Line == ExportLogEvent.Taken)
                    log.MetricsTaken(settings.ToString(), settings.Interval.TotalSeconds);
                else if (plan.Line == ExportLogEvent.Problem && memory.Problems == 0)
                    log.MetricsNotTaken(settings.ToString(), outcome.Problem);
                else if (plan.Line == ExportLogEvent.Problem)
                    log.MetricsNotTakenAgain(settings.ToString(), memory.Problems + 1, outcome.Problem);
                Conditions?.Set(ConditionTypes.ExportFailing, "", outcome.Problem is null
                    ? null
                    : $"the collector at {settings} does not accept the metrics: {outcome.Problem}");
                (memory, wait) = (plan.State, plan.Wait);
            }, stop);
            await Task.Delay(wait.RoundedUp(), time, stop);
        }
    }

    private async Task<ExportOutcome> ReportAsync(CancellationToken stop)
    {
        using var deadline = new Deadline(settings.Timeout, time, stop);
        try
        {
            using var request = Request(await read(deadline.Token));
            using var response = await http.SendAsync(request, deadline.Token);
            var body = response.Content.Headers.ContentType?.MediaType == Protobuf
                ? await StartAsync(response.Content, deadline.Token)
                : [];
            var retry = response.Headers.RetryAfter;
            return ExportOutcome.FromResponse(
                (int)response.StatusCode, body, response.Headers.Location, retry?.Delta ?? retry?.Date - time.GetUtcNow());
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            return new($"it did not answer within {settings.Timeout.TotalSeconds} s");
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException)
        {
            return new(failure.GetBaseException().Message
                + (settings.Address.Port == GrpcPort ? ". Port 4317 is usually for gRPC: orch needs the port for HTTP, usually 4318" : ""));
        }
    }

    private HttpRequestMessage Request(ExportMetricsServiceRequest metrics)
    {
        var body = metrics.ToByteArray();
        var request = new HttpRequestMessage(HttpMethod.Post, settings.Address)
        {
            Content = new ByteArrayContent(settings.Gzip ? Compressed(body) : body),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue(Protobuf);
        if (settings.Gzip)
            request.Content.Headers.ContentEncoding.Add("gzip");
        request.Headers.UserAgent.Add(new("orch", Release.Version));
        foreach (var (name, value) in settings.Headers)
        {
            request.Headers.Remove(name);
            request.Headers.TryAddWithoutValidation(name, value);
        }

        return request;
    }

    private static byte[] Compressed(byte[] body)
    {
        using var target = new MemoryStream();
        using (var gzip = new GZipStream(target, CompressionLevel.Fastest))
            gzip.Write(body);
        return target.ToArray();
    }

    /// <summary>Reads only as much of a response as a collector's message needs.</summary>
    private static async Task<byte[]> StartAsync(HttpContent content, CancellationToken stop)
    {
        await using var stream = await content.ReadAsStreamAsync(stop);
        var body = new byte[MaxResponseBytes];
        return body[..await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, stop)];
    }
}
