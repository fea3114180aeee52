namespace Orchestrator.Cli.Commands.Top;

/// <summary>The pages between which the user of the <c>top</c> command moves.</summary>
internal enum TopPage
{
    /// <summary>The failures, the nodes and the services.</summary>
    Cluster,

    /// <summary>The tasks of a node or service.</summary>
    Tasks,

    /// <summary>The log of a service or task.</summary>
    Logs,

    Help,
}

/// <summary>The sort orders of the rows of the <c>top</c> command, in the sequence in which a key cycles through them.</summary>
internal enum TopOrder
{
    /// <summary>Rows that need attention first.</summary>
    State,
    Name,

    /// <summary>The most tasks first.</summary>
    Tasks,

    /// <summary>The latest change first.</summary>
    Changed,
}

/// <summary>The view state of <c>orch top</c>: page, order, filter and selection. Only keys change it.</summary>
internal sealed record TopView
{
    internal TopPage Page { get; init; }

    /// <summary>The node, service or task that the page is about; null for pages without a subject.</summary>
    internal Subject? Subject { get; init; }

    /// <summary>The page that Escape returns to.</summary>
    internal TopView? Back { get; init; }

    internal TopOrder Order { get; init; }

    internal string Filter { get; init; } = "";

    /// <summary>Keys are written into the filter.</summary>
    internal bool IsTyping { get; init; }

    /// <summary>The key of the selected row; null: the first row.</summary>
    internal string? Selected { get; init; }

    /// <summary>The index of the selected row among all rows, for when it has gone.</summary>
    internal int SelectedIndex { get; init; }

    /// <summary>The number of log lines below the screen. 0 follows the log.</summary>
    internal int Below { get; init; }

    internal bool IsOver { get; init; }
}
