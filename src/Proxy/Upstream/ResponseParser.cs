using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Proxy.Upstream;

/// <summary>
/// Parses the heads and trailers of one connection's responses (RFC 9112). It repairs what has one meaning: a bare LF, a folded line, a
/// space before the colon, the same length twice. It refuses whatever leaves the end of the body in doubt.
/// </summary>
internal sealed class ResponseParser
{
    private const int MaxRecentLength = 128;

    private static readonly SearchValues<byte> ControlCharacters =
        SearchValues.Create([.. Enumerable.Range(0, 32).Where(value => value != '\t').Select(value => (byte)value), 127]);

    /// <summary>The texts of the last head by their position. Most repeat, and need no allocation then.</summary>
    private readonly string?[] recent = new string?[32];

    private int position;

    /// <summary>Null if the head has none, or if a transfer coding overrides it.</summary>
    internal long? Length { get; private set; }

    internal bool IsChunked { get; private set; }

    /// <summary>The connection cannot carry another request.</summary>
    internal bool Closes { get; private set; }

    /// <summary>The protocol of a response with status 101.</summary>
    internal string? Upgrade { get; private set; }

    private string Connection { get; set; } = "";

    /// <summary>The length of the lines up to and with the first empty one; zero if that has not arrived.</summary>
    internal static int FindEnd(ReadOnlySpan<byte> bytes)
    {
        for (var at = 0; bytes[at..].IndexOf((byte)'\n') is >= 0 and var length; at += length + 1)
        {
            if (bytes.Slice(at, length) is [] or [(byte)'\r'])
                return at + length + 1;
        }

        return 0;
    }

    /// <summary>Refuses another protocol at its first bytes, which may be all that it sends.</summary>
    internal static void CheckStart(ReadOnlySpan<byte> bytes)
    {
        if (!bytes.StartsWith("HTTP/1."u8) && !"HTTP/1."u8.StartsWith(bytes))
            throw new InvalidResponseException();
    }

    /// <summary>Returns the status. Unless it is informational, the response gets it, with the headers that are passed on.</summary>
    internal int ParseHead(ReadOnlySpan<byte> head, HttpResponse response)
    {
        var line = TakeLine(ref head);
        if (line is not [_, _, _, _, _, _, _, (byte)'0' or (byte)'1', (byte)' ', >= (byte)'1' and <= (byte)'9', _, _,
            .. ([] or [(byte)' ', ..])]
            || !Utf8Parser.TryParse(line[9..12], out int status, out var digits) || digits != 3)
            throw new InvalidResponseException();
        if (status is < 200 and not 101)
            return status;
        (position, Length, IsChunked, Upgrade, Connection) = (0, null, false, null, "");
        response.StatusCode = status;
        if (!line[9..].SequenceEqual("200 OK"u8) && line[12..].Trim((byte)' ') is [_, ..] reason
            && !reason.ContainsAnyExceptInRange((byte)' ', (byte)'~'))
            response.HttpContext.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = Text(reason);
        ParseFields(head, response.Headers);
        foreach (var name in HopByHop.NamedBy(Connection))
            response.Headers.Remove(name);

        // Section 6.3: a sender of both a length and a coding may disagree about the end.
        Closes = HopByHop.Lists(Connection, "close") || (IsChunked && Length is not null)
            || (line[7] == '0' && (IsChunked || !HopByHop.Lists(Connection, "keep-alive")));
        Length = IsChunked ? null : Length;
        return status;
    }

    internal IHeaderDictionary? ParseTrailers(ReadOnlySpan<byte> lines)
    {
        if (lines.Length <= 2)
            return null;
        var trailers = new HeaderDictionary();
        ParseFields(lines, trailers);
        return trailers;
    }

    private static ReadOnlySpan<byte> TakeLine(scoped ref ReadOnlySpan<byte> lines)
    {
        var line = lines[..lines.IndexOf((byte)'\n')];
        lines = lines[(line.Length + 1)..];
        return line is [.., (byte)'\r'] ? line[..^1] : line;
    }

    private void ParseFields(ReadOnlySpan<byte> lines, IHeaderDictionary headers)
    {
        while (TakeLine(ref lines) is [_, ..] line)
        {
            if (line.IndexOf((byte)':') is not (> 0 and var colon))
                throw new InvalidResponseException();
            var (name, value) = (Text(line[..colon].TrimEnd(" \t"u8)), Value(line[(colon + 1)..]));
            while (lines is [(byte)' ' or (byte)'\t', ..])
                value = $"{value} {Value(TakeLine(ref lines))}".Trim(' ');
            if (HopByHop.Is(name, "Content-Length"))
                ReadLength(value);
            else if (HopByHop.Includes(name))
                ReadHopByHop(name, value);
            else if (HttpSyntax.IsToken(name))
                headers[name] = StringValues.Concat(headers[name], value);
        }
    }

    private void ReadLength(ReadOnlySpan<char> values)
    {
        foreach (var range in values.Split(','))
        {
            if (!long.TryParse(values[range].Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var length)
                || (Length ?? length) != length)
                throw new InvalidResponseException();
            Length = length;
        }
    }

    private void ReadHopByHop(string name, string value)
    {
        if (HopByHop.Is(name, "Connection"))
            Connection = Connection.Length == 0 ? value : $"{Connection},{value}";
        else if (HopByHop.Is(name, "Upgrade"))
            Upgrade = value;
        else if (HopByHop.Is(name, "Transfer-Encoding"))
            IsChunked = !IsChunked && HopByHop.Is(value, "chunked") ? true : throw new InvalidResponseException();
    }

    private string Value(ReadOnlySpan<byte> bytes) =>
        bytes.ContainsAny(ControlCharacters) ? throw new InvalidResponseException() : Text(bytes.Trim(" \t"u8));

    private string Text(ReadOnlySpan<byte> bytes)
    {
        if (position >= recent.Length || bytes.Length > MaxRecentLength)
            return Encoding.Latin1.GetString(bytes);
        ref var known = ref recent[position++];
        return known is not null && Ascii.Equals(bytes, known) ? known : known = Encoding.Latin1.GetString(bytes);
    }
}
