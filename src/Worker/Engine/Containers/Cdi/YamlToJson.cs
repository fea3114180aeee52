using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Streams;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Orchestrator.Worker.Engine.Containers.Cdi;

/// <summary>Converts a CDI file from YAML to JSON. Every scalar but null becomes a string.</summary>
internal static class YamlToJson
{
    private const int MaxDepth = 32;

    /// <exception cref="InvalidDataException">The text is not YAML.</exception>
    internal static ReadOnlyMemory<byte> Convert(string text)
    {
        var bytes = new ArrayBufferWriter<byte>();
        try
        {
            using var json = new Utf8JsonWriter(bytes, new() { MaxDepth = MaxDepth });
            Write(json, Expand(text));
        }
        catch (YamlLimitException error)
        {
            throw new InvalidDataException($"line {error.At.Line}: {error.Message}", error);
        }
        catch (YamlException error)
        {
            throw new InvalidDataException($"line {error.Start.Line}: {error.Message}", error);
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException or OverflowException)
        {
            throw new InvalidDataException("it is not one YAML document of mappings, lists and plain values", error);
        }

        return bytes.WrittenMemory;
    }

    private static List<ParsingEvent> Expand(string text)
    {
        var (parser, events) = (new BoundedYamlParser(text), new List<ParsingEvent>());
        var anchors = new Dictionary<string, int>(StringComparer.Ordinal);
        while (parser.MoveNext())
        {
            if (parser.Current is AnchorAlias alias)
            {
                events.AddRange(NodeAt(events, anchors.GetValueOrDefault(alias.Value.Value, events.Count)));
            }
            else if (parser.Current is NodeEvent or MappingEnd or SequenceEnd)
            {
                if (parser.Current is NodeEvent { Anchor.IsEmpty: false } node)
                    anchors[node.Anchor.Value] = events.Count;
                events.Add(parser.Current);
            }
        }

        return events;
    }

    private static List<ParsingEvent> NodeAt(List<ParsingEvent> events, int start)
    {
        for (var (end, depth) = (start, 0); end < events.Count; end++)
        {
            if ((depth += events[end].NestingIncrease) == 0)
                return events[start..(end + 1)];
        }

        throw new InvalidDataException("an alias names no value that ends before it");
    }

    private static void Write(Utf8JsonWriter json, List<ParsingEvent> events)
    {
        var isMapping = new Stack<bool>([false]);
        string? key = null;
        foreach (var next in events)
        {
            switch (next)
            {
                case Scalar name when isMapping.Peek() && key is null:
                    json.WritePropertyName(key = name.Value);
                    continue;
                case Scalar { Style: ScalarStyle.Plain, Value: "" or "~" or "null" }:
                    json.WriteNullValue();
                    break;
                case Scalar { Value: ['0', _, ..] } mode when key == "fileMode" && mode.Value.Replace("0o", "0", StringComparison.Ordinal)
                    is var octal && octal.All(digit => digit is >= '0' and <= '7'):
                    json.WriteStringValue(System.Convert.ToUInt32(octal, 8).ToString(CultureInfo.InvariantCulture));
                    break;
                case Scalar scalar:
                    json.WriteStringValue(scalar.Value);
                    break;
                case MappingStart:
                    json.WriteStartObject();
                    isMapping.Push(true);
                    break;
                case SequenceStart:
                    json.WriteStartArray();
                    isMapping.Push(false);
                    break;
                default:
                    if (isMapping.Pop())
                        json.WriteEndObject();
                    else
                        json.WriteEndArray();
                    break;
            }

            key = null;
        }
    }
}
