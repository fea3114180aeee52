using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Orchestrator.Shared.Hosting;

/// <summary>The minimum level that the loggers of a process write. It can change while they are in use.</summary>
public sealed class LogFilter(LogLevel least) : IOptionsMonitor<LoggerFilterOptions>
{
    private volatile LoggerFilterOptions current = Options(least);
    private Action<LoggerFilterOptions, string?> changed = (_, _) => { };

    public LoggerFilterOptions CurrentValue => current;

    public LoggerFilterOptions Get(string? name) => current;

    /// <summary>Called once, by the logger factory, which lives as long as this object.</summary>
    public IDisposable? OnChange(Action<LoggerFilterOptions, string?> listener)
    {
        changed += listener;
        return null;
    }

    public void Change(LogLevel least)
    {
        current = Options(least);
        changed(current, null);
    }

    /// <summary>Microsoft's libraries, Kestrel among them, log warnings and errors only.</summary>
    private static LoggerFilterOptions Options(LogLevel least)
    {
        var options = new LoggerFilterOptions { MinLevel = least };
        options.Rules.Add(new LoggerFilterRule(null, "Microsoft", least > LogLevel.Warning ? least : LogLevel.Warning, null));
        return options;
    }
}
