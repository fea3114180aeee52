namespace Orchestrator.Runtime;

/// <summary>
/// A session attached to a container's stdio, from now on, or from the first byte if the container has not been started yet. Any number of
/// sessions may be open. A session that does not read delays neither the container nor its log, and misses nothing. Outputs end with the
/// container. Disposing ends the session.
/// </summary>
public interface IAttachSession : IAsyncDisposable
{
    /// <summary>
    /// Null when the container was started without <see cref="LaunchRequest.OpenStdin"/> and without a terminal. A session that reads this
    /// property counts as an input of the container until it ends.
    /// </summary>
    Stream? Input { get; }

    /// <summary>The container's stdout; with a terminal, everything that it writes.</summary>
    Stream Output { get; }

    /// <summary>
    /// The container's stderr. Null with a terminal; if the container had not been started yet, the stream ends at once instead.
    /// </summary>
    Stream? Error { get; }

    /// <summary>Sets the terminal's size. Does nothing without a terminal.</summary>
    Task ResizeAsync(int rows, int columns);

    /// <summary>
    /// Ends this session's input. With <see cref="LaunchRequest.StdinOnce"/> the container's stdin ends, too; otherwise it stays open for
    /// other sessions. Disposing does the same if <see cref="Input"/> was read.
    /// </summary>
    Task CloseInputAsync();
}
