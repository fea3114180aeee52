using System.Collections.Immutable;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>A message to the loop of <c>orch top</c>.</summary>
internal abstract record TopMessage
{
    internal sealed record KeyPressed(TopKey Key) : TopMessage;

    internal sealed record Resized : TopMessage;

    internal sealed record OverviewUpdated(Overview Overview) : TopMessage;

    /// <summary>The cluster is unreachable at present.</summary>
    internal sealed record ClusterUnreachable(string Reason) : TopMessage;

    /// <summary>New lines, in clean text, of the log of a service or task.</summary>
    internal sealed record Logged(Subject Subject, ImmutableArray<string> Lines) : TopMessage;
}
