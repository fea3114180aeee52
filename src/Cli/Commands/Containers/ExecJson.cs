using System.Globalization;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary>
/// Writes and reads the four short JSON texts of an exec by hand, so that <c>orch exec</c> loads nothing of the model. A test compares them
/// with the model's JSON.
/// </summary>
internal static class ExecJson
{
    internal static byte[] Serialize(ExecCreateRequest request)
    {
        var text = new StringBuilder(256).Append('{');
        Add(text, "AttachStdin", request.AttachStdin);
        Add(text, "AttachStdout", request.AttachStdout);
        Add(text, "AttachStderr", request.AttachStderr);
        Add(text, "DetachKeys", request.DetachKeys);
        Add(text, "Tty", request.Tty);
        Add(text, "ConsoleSize", request.ConsoleSize);
        Add(text, "Env", request.Env);
        Add(text, "Cmd", request.Cmd);
        Add(text, "Privileged", request.Privileged);
        Add(text, "User", request.User);
        Add(text, "WorkingDir", request.WorkingDir);
        return Encoding.UTF8.GetBytes(text.Append('}').ToString());
    }

    internal static byte[] Serialize(ExecStartRequest request)
    {
        var text = new StringBuilder(64).Append('{');
        Add(text, "Detach", request.Detach);
        if (request.Tty is { } tty)
            Add(text, "Tty", tty);
        Add(text, "ConsoleSize", request.ConsoleSize);
        return Encoding.UTF8.GetBytes(text.Append('}').ToString());
    }

    /// <summary>Reads the id from the reply to the creation of an exec.</summary>
    /// <exception cref="JsonException">The reply has no id.</exception>
    internal static string Id(ReadOnlySpan<byte> created) =>
        Member(created, "Id"u8) is [(byte)'"', .. var id, (byte)'"'] && !id.Contains((byte)'\\')
            ? Encoding.UTF8.GetString(id)
            : throw new JsonException("the daemon's reply has no id");

    /// <summary>Whether the program runs, and its exit code, which is null until it ends.</summary>
    /// <exception cref="JsonException">The reply is not the JSON of an exec.</exception>
    internal static (bool Running, int? ExitCode) State(ReadOnlySpan<byte> inspected)
    {
        var code = Member(inspected, "ExitCode"u8);
        if (code.IsEmpty || code.SequenceEqual("null"u8))
            return (Member(inspected, "Running"u8).SequenceEqual("true"u8), null);
        return int.TryParse(code, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? (Member(inspected, "Running"u8).SequenceEqual("true"u8), number)
            : throw new JsonException("the exit code in the daemon's reply is not a number");
    }

    private static void Add(StringBuilder text, string name, bool value) => Name(text, name).Append(value ? "true" : "false");

    private static void Add(StringBuilder text, string name, string? value)
    {
        if (value is not null)
            Quote(Name(text, name), value);
    }

    private static void Add(StringBuilder text, string name, IReadOnlyList<string> values)
    {
        if (values.Count == 0)
            return;
        Name(text, name);
        for (var i = 0; i < values.Count; i++)
            Quote(text.Append(i == 0 ? '[' : ','), values[i]);
        text.Append(']');
    }

    private static void Add(StringBuilder text, string name, IReadOnlyList<int> values)
    {
        if (values.Count == 0)
            return;
        Name(text, name);
        for (var i = 0; i < values.Count; i++)
            text.Append(i == 0 ? '[' : ',').Append(values[i].ToString(CultureInfo.InvariantCulture));
        text.Append(']');
    }

    private static StringBuilder Name(StringBuilder text, string name) =>
        (text.Length > 1 ? text.Append(',') : text).Append('"').Append(name).Append("\":");

    private static void Quote(StringBuilder text, string value)
    {
        text.Append('"');
        foreach (var c in value)
        {
            if (c is '"' or '\\')
                text.Append('\\').Append(c);
            else if (c < ' ')
                text.Append("\\u").Append(((int)c).ToString("x4", CultureInfo.InvariantCulture));
            else
                text.Append(c);
        }
        text.Append('"');
    }

    /// <summary>The JSON text of a member of the outermost object; empty if there is no such member.</summary>
    private static ReadOnlySpan<byte> Member(ReadOnlySpan<byte> json, ReadOnlySpan<byte> name)
    {
        var depth = 0;
        for (var at = 0; at < json.Length; at++)
        {
            switch (json[at])
            {
                case (byte)'{' or (byte)'[':
                    depth++;
                    break;
                case (byte)'}' or (byte)']':
                    depth--;
                    break;
                case (byte)'"':
                    var end = StringEnd(json, at);
                    var value = Blank(json, end + 1);
                    if (depth == 1 && value < json.Length && json[value] == (byte)':' && json[(at + 1)..end].SequenceEqual(name))
                        return Scalar(json, Blank(json, value + 1));
                    at = end;
                    break;
                default:
                    break;
            }
        }
        return default;
    }

    private static ReadOnlySpan<byte> Scalar(ReadOnlySpan<byte> json, int at)
    {
        if (at < json.Length && json[at] == (byte)'"')
            return json[at..(StringEnd(json, at) + 1)];
        var end = at;
        while (end < json.Length && json[end] is not ((byte)',' or (byte)'}' or (byte)' ' or (byte)'\n' or (byte)'\r' or (byte)'\t'))
            end++;
        return json[at..end];
    }

    /// <summary>The position of the closing quotation mark of the string that begins at <paramref name="at"/>.</summary>
    private static int StringEnd(ReadOnlySpan<byte> json, int at)
    {
        for (var end = at + 1; end < json.Length; end++)
        {
            if (json[end] == (byte)'\\')
                end++;
            else if (json[end] == (byte)'"')
                return end;
        }
        throw new JsonException("the daemon's reply ends inside a string");
    }

    private static int Blank(ReadOnlySpan<byte> json, int at)
    {
        while (at < json.Length && json[at] is (byte)' ' or (byte)'\n' or (byte)'\r' or (byte)'\t')
            at++;
        return at;
    }
}
