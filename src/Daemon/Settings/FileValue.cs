using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Settings;

/// <summary>The line and column of a value in the configuration file, both from 1.</summary>
internal readonly record struct FilePosition(int Line, int Column)
{
    public override string ToString() => $"{Line}:{Column}";
}

/// <summary>A member of an object in the configuration file.</summary>
internal sealed record FileProperty(string Key, FilePosition Position, FileValue Value);

/// <summary>A JSON value with its position, which the error messages name.</summary>
/// <param name="Kind">The token with which it begins.</param>
/// <param name="Text">A string's or number's text, <c>true</c> or <c>false</c>.</param>
internal sealed record FileValue(JsonTokenType Kind, FilePosition Position, string Text = "")
{
    internal ImmutableArray<FileProperty> Members { get; private init; } = [];
    internal ImmutableArray<FileValue> Items { get; private init; } = [];

    /// <summary>Reads a file's text; null if it is empty.</summary>
    /// <param name="problems">Receives the syntax error, after which null is returned.</param>
    internal static FileValue? Read(string text, string file, List<Problem> problems)
    {
        ReadOnlySpan<byte> json = Encoding.UTF8.GetBytes(text);
        if (json.Trim(" \t\r\n"u8).IsEmpty)
            return null;
        try
        {
            var reader = new Utf8JsonReader(json);
            var positions = new PositionCounter(json);
            reader.Read();
            var value = Read(ref reader, ref positions);
            reader.Read(); // throws if something follows
            return value;
        }
        catch (JsonException wrong)
        {
            var position = new FilePosition((int)(wrong.LineNumber ?? 0) + 1, (int)(wrong.BytePositionInLine ?? 0) + 1);
            problems.Add(new($"{file}:{position}", $"is not valid JSON: {wrong.Message.Split(" LineNumber:")[0].Replace(" Change the reader options.", "", StringComparison.Ordinal)}"));
            return null;
        }
        catch (InvalidOperationException wrong) // a string with half of a surrogate pair
        {
            problems.Add(new(file, $"is not valid JSON: {wrong.Message}"));
            return null;
        }
    }

    private static FileValue Read(ref Utf8JsonReader reader, ref PositionCounter positions)
    {
        var position = positions.MoveTo((int)reader.TokenStartIndex);
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject:
                var members = ImmutableArray.CreateBuilder<FileProperty>();
                while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
                {
                    var (key, at) = (reader.GetString()!, positions.MoveTo((int)reader.TokenStartIndex));
                    reader.Read();
                    members.Add(new(key, at, Read(ref reader, ref positions)));
                }

                return new(JsonTokenType.StartObject, position) { Members = members.ToImmutable() };
            case JsonTokenType.StartArray:
                var items = ImmutableArray.CreateBuilder<FileValue>();
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                    items.Add(Read(ref reader, ref positions));
                return new(JsonTokenType.StartArray, position) { Items = items.ToImmutable() };
            case JsonTokenType.String:
                return new(JsonTokenType.String, position, reader.GetString()!);
            default:
                return new(reader.TokenType, position, Encoding.UTF8.GetString(reader.ValueSpan));
        }
    }

    /// <summary>Counts lines and columns in one pass over the text.</summary>
    private ref struct PositionCounter(ReadOnlySpan<byte> json)
    {
        private readonly ReadOnlySpan<byte> text = json;
        private FilePosition position = new(1, 1);
        private int at;

        internal FilePosition MoveTo(int offset)
        {
            var passed = text[at..offset];
            var line = passed.LastIndexOf((byte)'\n') + 1;
            var column = (line > 0 ? 1 : position.Column) + Encoding.UTF8.GetCharCount(passed[line..]);
            (position, at) = (new(position.Line + passed.Count((byte)'\n'), column), offset);
            return position;
        }
    }
}
