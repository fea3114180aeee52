using System.Buffers;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>
/// The value of a sticky cookie: the <see cref="TaskBackend.StickyValue"/> of the client's latest tasks, the newest first, joined by dots.
/// Several services of a host may share the cookie's name, and must not overwrite each other's choice.
/// </summary>
internal static class StickyCookie
{
    internal const int MaxTasks = 8;

    private const int TaskLength = 16;

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");

    /// <summary>The newest of the client's tasks that is one of the backends.</summary>
    internal static TaskBackend? Find(string value, TaskBackend[] backends)
    {
        for (var at = 0; at < MaxTasks * (TaskLength + 1) && at + TaskLength <= value.Length; at += TaskLength + 1)
        {
            foreach (var backend in backends)
            {
                if (value.AsSpan(at, TaskLength).SequenceEqual(backend.StickyValue))
                    return backend;
            }
        }

        return null;
    }

    /// <summary>The value with the backend as its newest task. The client's text is kept only where it has the form of a task.</summary>
    internal static string Add(string? value, TaskBackend backend) => string.Join(
        '.',
        (value ?? "").Split('.', MaxTasks + 1)
            .Where(task => task.Length == TaskLength && !task.AsSpan().ContainsAnyExcept(HexDigits) && task != backend.StickyValue)
            .Prepend(backend.StickyValue).Take(MaxTasks));
}
