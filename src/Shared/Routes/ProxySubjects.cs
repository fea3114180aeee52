using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes;

/// <summary>The subjects of the condition <see cref="ConditionTypes.ProxyFailing"/>, beside a port such as <c>443/tcp</c>.</summary>
public static class ProxySubjects
{
    /// <summary>The proxy does not run.</summary>
    public const string Process = "process";

    /// <summary>It runs, and cannot serve a part of its table.</summary>
    public const string Routes = "routes";

    /// <summary>It runs the program of an earlier daemon, or a library that has been replaced.</summary>
    public const string Upgrade = "upgrade";
}
