using System.Security.Cryptography;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>Reads the options of the log driver fluentd. Their defaults are Docker's.</summary>
internal static class FluentdDestination
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The time that Fluentd's own sender waits for an acknowledgement. Docker waits for ever, also when the receiver's host is gone.
    /// </summary>
    private static readonly TimeSpan AckTimeout = TimeSpan.FromSeconds(190);

    /// <param name="container">The container, whose log options have been checked.</param>
    /// <param name="log">Its log options.</param>
    /// <param name="tag">The tag of its events.</param>
    internal static LogDestination Create(StoredContainer container, LogConfig log, string tag)
    {
        var options = log.Config;
        var fields = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["container_id"] = container.Id,
            ["container_name"] = $"/{container.Name}",
        };
        foreach (var (name, value) in LogPlan.Descriptions(log, container))
            fields[name] = value;
        var messages = new FluentdEncoder
        {
            Tag = tag,
            Fields = fields,
            HasNanoseconds = FluentdOptions.IsOn(options, FluentdOptions.SubSecondPrecision),
            RequestsAck = FluentdOptions.IsOn(options, FluentdOptions.RequestAck),
            NewId = static () => Convert.ToBase64String(RandomNumberGenerator.GetBytes(16)),
        };
        var first = Given(options, FluentdOptions.RetryWait) ?? RetryDelay;
        var address = LogAddress.Fluentd(options.GetValueOrDefault(FluentdOptions.Address, ""), out _)!;
        return new LogDestination(address, messages)
        {
            Tls = address.Scheme == LogAddress.FluentdTls ? new LogTls() : null,
            Retries = new Backoff { First = first, Factor = 1.5, Max = first > MaxRetryDelay ? first : MaxRetryDelay },
            MaxRetries = FluentdOptions.GetMaxRetries(options),
            AllowsMissingSocket = FluentdOptions.IsOn(options, FluentdOptions.Async)
                || FluentdOptions.IsOn(options, FluentdOptions.AsyncConnect),
            Timeouts = new LogTimeouts
            {
                Write = Given(options, FluentdOptions.WriteTimeout),
                Ack = Given(options, FluentdOptions.ReadTimeout) ?? AckTimeout,
                MaxConnectionAge = Given(options, FluentdOptions.ReconnectInterval),
            },
        };
    }

    /// <summary>Null when the option is not given or zero, which means the same.</summary>
    private static TimeSpan? Given(IReadOnlyDictionary<string, string> options, string name) =>
        FluentdOptions.DurationOf(options, name) is { } given && given > TimeSpan.Zero ? given : null;
}
