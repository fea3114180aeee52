using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Orchestrator.Shared.Hosting;

/// <summary>The minimum level that the loggers of a process write. It can change while they are in use.</summary>
public sealed class LogFilter(LogLevel min) : IOptionsMonitor<LoggerFilterOptions>
{
    /// <summary>Its lines are written at every level of the log.</summary>
    public const string AuditCategory = "Orchestrator.Audit";

    private volatile LoggerFilterOptions current = Options(min);
    private Action<LoggerFilterOptions, string?> changed = (_, _) => { };

    public LoggerFilterOptions CurrentValue => current;

    public LoggerFilterOptions Get(string? name) => current;

    /// <summary>Called once, by the logger factory, which lives as long as this object.</summary>
    public IDisposable? OnChange(Action<LoggerFilterOptions, string?> listener)
    {
        changed += listener;
        return null;
    }

    public void Change(LogLevel min)
    {
        current = Options(min);
        changed(current, null);
    }

    /// <summary>Microsoft's libraries, Kestrel among them, log warnings and errors only.</summary>
    private static LoggerFilterOptions Options(LogLevel min)
    {
        var options = new LoggerFilterOptions { MinLevel = min };
        options.Rules.Add(new LoggerFilterRule(null, "Microsoft", min > LogLevel.Warning ? min : LogLevel.Warning, null));
        options.Rules.Add(new LoggerFilterRule(null, AuditCategory, LogLevel.Information, null));
        return options;
    }
}
