using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Conditions;

/// <summary>
/// Raises node conditions for the faults whose only trace is a log line: work that is retried and keeps failing, and steps of the daemon's
/// start that are not retried. It wraps the daemon's loggers, so it covers every loop, whatever the log level is.
/// </summary>
internal sealed class LoggedFaults(ILoggerFactory inner, TimeProvider time) : ILoggerFactory
{
    /// <summary>A repeated failure is over after this time without a line. The slowest retry loops log once a minute.</summary>
    internal static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(150);

    /// <summary>A failure counts as repeated when it was logged <see cref="MinCount"/> times, over at least this time.</summary>
    internal static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(15);

    private const int MinCount = 3;
    private const int MaxFaults = 64;

    /// <summary>The event that by itself means that an operation of a loop has been failing for a minute.</summary>
    private const string StillFails = "OperationStillFails";

    /// <summary>
    /// The events that count, by the name of their method in a <c>*Log.cs</c> file. The values of the keys tell their subjects apart.
    /// </summary>
    internal static readonly Dictionary<string, (string Type, string[] Keys)> Events = new(StringComparer.Ordinal)
    {
        ["OperationFailed"] = (ConditionTypes.RepeatedFailure, ["Loop", "Operation"]),
        [StillFails] = (ConditionTypes.RepeatedFailure, ["Loop", "Operation"]),
        ["LoopRestarts"] = (ConditionTypes.RepeatedFailure, ["Name"]),
        ["CheckpointFailed"] = (ConditionTypes.RepeatedFailure, []),
        ["KeysKept"] = (ConditionTypes.RepeatedFailure, []),
        ["RoleWaits"] = (ConditionTypes.RepeatedFailure, []),
        ["ChangesNotStored"] = (ConditionTypes.RepeatedFailure, ["Loop"]),
        ["NotAdmitted"] = (ConditionTypes.RepeatedFailure, []),
        ["ReportRefused"] = (ConditionTypes.RepeatedFailure, []),
        ["RangesNotListed"] = (ConditionTypes.RepeatedFailure, []),
        ["AddressUnreadable"] = (ConditionTypes.RepeatedFailure, []),
        ["FetchFailed"] = (ConditionTypes.RepeatedFailure, []),
        ["NotRecorded"] = (ConditionTypes.RepeatedFailure, []),
        ["ContainerWorkFailed"] = (ConditionTypes.RepeatedFailure, ["Work"]),
        ["VolumeWorkFailed"] = (ConditionTypes.RepeatedFailure, ["Work"]),
        ["NotRecovered"] = (ConditionTypes.RecoveryIncomplete, ["Failure"]),
        ["NotUpgraded"] = (ConditionTypes.RecoveryIncomplete, []),
        ["RecordMissing"] = (ConditionTypes.RecoveryIncomplete, ["Name"]),
        ["RecordStays"] = (ConditionTypes.RecoveryIncomplete, ["Path"]),
    };

    private readonly Lock guard = new();
    private readonly Dictionary<(string Type, string Subject), Fault> faults = [];

    public ILogger CreateLogger(string categoryName) => new Observer(this, inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose() => inner.Dispose();

    /// <summary>The present conditions of a type.</summary>
    internal List<(string Subject, string Message)> Current(string type)
    {
        lock (guard)
        {
            ForgetQuiet();
            return [.. faults.Where(f => f.Key.Type == type && f.Value.IsRaised).Select(f => (f.Key.Subject, f.Value.Message))];
        }
    }

    private void Record(string name, IEnumerable<KeyValuePair<string, object?>> values, string message)
    {
        var (type, keys) = Events[name];
        var key = (type, keys.Length == 0 ? name : string.Join(": ", values.Where(v => keys.Contains(v.Key)).Select(v => v.Value)));
        var now = time.GetTimestamp();
        lock (guard)
        {
            ForgetQuiet();
            var known = faults.GetValueOrDefault(key);
            if (known is null && faults.Count >= MaxFaults)
                return;
            var (first, count) = (known?.First ?? now, Math.Min((known?.Count ?? 0) + 1, MinCount));
            var isRaised = type != ConditionTypes.RepeatedFailure || name == StillFails
                || (count == MinCount && time.GetElapsedTime(first, now) >= MinDuration);

            // A raised condition keeps its message: each further line would cost the cluster a log entry.
            faults[key] = known is { IsRaised: true } ? known with { Last = now } : new(message, first, now, count, isRaised);
        }
    }

    private void ForgetQuiet()
    {
        foreach (var (key, fault) in faults)
        {
            if (key.Type == ConditionTypes.RepeatedFailure && time.GetElapsedTime(fault.Last) >= QuietTime)
                faults.Remove(key);
        }
    }

    private sealed record Fault(string Message, long First, long Last, int Count, bool IsRaised);

    private sealed class Observer(LoggedFaults owner, ILogger target) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => target.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel is LogLevel.Warning or LogLevel.Error || target.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            target.Log(logLevel, eventId, state, exception, formatter);
            if (logLevel >= LogLevel.Warning)
                Observe(eventId.Name, state, formatter(state, exception), exception);
        }

        /// <summary>Not generic, so that it is compiled once and not for each kind of message.</summary>
        private void Observe(string? name, object? state, string line, Exception? exception)
        {
            if (name is not null && Events.ContainsKey(name) && state is IEnumerable<KeyValuePair<string, object?>> values)
                owner.Record(name, values, line + (exception is null ? "" : $": {exception.Message}"));
        }
    }
}
