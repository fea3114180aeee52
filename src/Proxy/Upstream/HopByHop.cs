using System.Runtime.CompilerServices;

namespace Orchestrator.Proxy.Upstream;

/// <summary>The headers that belong to one connection, and are not passed on (RFC 9110, section 7.6.1).</summary>
internal static class HopByHop
{
    /// <summary>A task's <c>Alt-Svc</c> is among them, because it names ports of the task.</summary>
    internal static bool Includes(string name) => name.Length switch
    {
        2 => Is(name, "TE"),
        7 => Is(name, "Upgrade") || Is(name, "Alt-Svc"),
        10 => Is(name, "Connection") || Is(name, "Keep-Alive"),
        14 => Is(name, "HTTP2-Settings"),
        16 => Is(name, "Proxy-Connection"),
        17 => Is(name, "Transfer-Encoding"),
        18 => Is(name, "Proxy-Authenticate"),
        19 => Is(name, "Proxy-Authorization"),
        _ => false,
    };

    /// <summary>The further headers that <c>Connection</c> names, except those on which the message's framing rests.</summary>
    internal static string[] NamedBy(string connection) => connection is "" or "keep-alive" or "close"
        ? []
        : Array.FindAll(
            connection.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
            name => !Includes(name) && !Is(name, "Host") && !Is(name, "Content-Length"));

    /// <summary>Whether a list with commas has the item, in any letter case. Parameters after a semicolon do not count.</summary>
    internal static bool Lists(ReadOnlySpan<char> list, ReadOnlySpan<char> item)
    {
        if (list.Length <= item.Length)
            return list.Equals(item, StringComparison.OrdinalIgnoreCase);
        foreach (var range in list.Split(','))
        {
            var found = list[range].IndexOf(';') is >= 0 and var end ? list[range][..end] : list[range];
            if (found.Trim().Equals(item, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }

    /// <summary>Inlined, because the compiler turns a comparison with a constant into a few instructions.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static bool Is(string name, string other) => name.Equals(other, StringComparison.OrdinalIgnoreCase);
}
