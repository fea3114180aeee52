using System.Globalization;
using System.Text;

namespace Orchestrator.Cli.Client;

/// <summary>Reads one HTTP/1.1 response from a connection with blocking reads (RFC 9112).</summary>
internal sealed class HttpResponseReader(Stream stream)
{
    private const int MaxHeadLength = 64 << 10;

    private byte[] buffer = new byte[4096];
    private int start;
    private int end;

    /// <summary>Bytes that were received but not used yet. After a header, they are the beginning of what follows it.</summary>
    internal ReadOnlySpan<byte> Rest => buffer.AsSpan(start, end - start);

    /// <exception cref="IOException">The connection ended inside the response, or the response is not valid HTTP.</exception>
    internal BufferedResponse Read(bool hasBody)
    {
        var head = ReadHead();
        return !hasBody || head.Status is 101 or 204 or 304
            ? new BufferedResponse(head.Status, head.Reason, [], head.KeepAlive, head.Server)
            : ReadRest(head);
    }

    /// <summary>Reads the body that follows a header.</summary>
    internal BufferedResponse ReadRest(HttpResponseHead head)
    {
        using var body = new MemoryStream((int)(head.Length ?? 0));
        new ResponseBodyStream(this, head).CopyTo(body);
        return new BufferedResponse(
            head.Status, head.Reason, body.Length == body.Capacity ? body.GetBuffer() : body.ToArray(),
            head.KeepAlive && (head.Chunked || head.Length is not null), head.Server);
    }

    /// <summary>Reads the header of the response, and skips interim responses.</summary>
    internal HttpResponseHead ReadHead()
    {
        var head = NextHead();
        while (head.Status is >= 100 and < 200 and not 101)
            head = NextHead();
        return head;
    }

    private HttpResponseHead NextHead()
    {
        int length;
        while ((length = Rest.IndexOf("\r\n\r\n"u8)) < 0)
        {
            if (Rest.Length > MaxHeadLength)
                throw new IOException("the header of the daemon's answer is too long");
            Fill();
        }
        var lines = Encoding.ASCII.GetString(Rest[..length]).Split("\r\n");
        start += length + 4;
        return HttpResponseHead.Parse(lines);
    }

    /// <summary>Reads a part of the body. 0: the connection has ended.</summary>
    internal int Take(Span<byte> into)
    {
        if (Rest.IsEmpty)
            return stream.Read(into);
        var count = Math.Min(into.Length, Rest.Length);
        Rest[..count].CopyTo(into);
        start += count;
        return count;
    }

    /// <summary>Reads a chunk's header, and returns the chunk's length. 0: the body has ended.</summary>
    internal long NextChunk(bool isFirst)
    {
        if (!isFirst && Line().Length > 0)
            throw new IOException("the daemon's answer has a chunk that is longer than its stated length");
        var size = Line().Split(';')[0].Trim();
        if (!long.TryParse(size, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var length) || length < 0)
            throw new IOException($"the daemon's answer has a chunk of length '{size}'");
        while (length == 0 && Line().Length > 0)
        {
            // trailers
        }
        return length;
    }

    private string Line()
    {
        int length;
        while ((length = Rest.IndexOf("\r\n"u8)) < 0)
        {
            if (Rest.Length > MaxHeadLength)
                throw new IOException("a line of the daemon's answer is too long");
            Fill();
        }
        var line = Encoding.ASCII.GetString(Rest[..length]);
        start += length + 2;
        return line;
    }

    private void Fill()
    {
        if (start > 0)
        {
            Rest.CopyTo(buffer);
            (start, end) = (0, end - start);
        }
        if (end == buffer.Length)
            Array.Resize(ref buffer, buffer.Length * 2);
        var count = stream.Read(buffer.AsSpan(end));
        if (count == 0)
            throw new IOException("the daemon closed the connection before its answer ended");
        end += count;
    }
}

/// <summary>The header of a response. The length is that of the body in bytes, or null if the header does not state it.</summary>
internal readonly record struct HttpResponseHead(int Status, string Reason, int? Length, bool Chunked, bool KeepAlive, string? Server)
{
    /// <exception cref="IOException">The lines are not valid HTTP.</exception>
    internal static HttpResponseHead Parse(string[] lines)
    {
        var first = lines[0].Split(' ', 3);
        if (first.Length < 2 || !first[0].StartsWith("HTTP/1.", StringComparison.Ordinal)
            || !int.TryParse(first[1], NumberStyles.None, CultureInfo.InvariantCulture, out var status))
            throw new IOException($"the daemon answered '{lines[0]}', which is not HTTP");
        int? length = null;
        string? server = null;
        var (chunked, keepAlive) = (false, first[0] == "HTTP/1.1");
        for (var i = 1; i < lines.Length; i++)
        {
            var colon = lines[i].IndexOf(':', StringComparison.Ordinal);
            if (colon <= 0)
                continue;
            var name = lines[i].AsSpan(0, colon);
            var value = lines[i].AsSpan(colon + 1).Trim();
            if (name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase))
                length = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                    ? number
                    : throw new IOException($"the daemon's answer has a length of '{value}'");
            else if (name.Equals("Transfer-Encoding", StringComparison.OrdinalIgnoreCase))
                chunked = value.Contains("chunked", StringComparison.OrdinalIgnoreCase);
            else if (name.Equals("Connection", StringComparison.OrdinalIgnoreCase))
                keepAlive = !value.Contains("close", StringComparison.OrdinalIgnoreCase);
            else if (name.Equals("Server", StringComparison.OrdinalIgnoreCase))
                server = value.ToString();
        }
        return new HttpResponseHead(status, first.Length > 2 ? first[2] : "", length, chunked, keepAlive, server);
    }
}
