using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Orchestrator.Cli.Client;

/// <summary>Reads a stream of JSON values, which is how the Engine API sends progress and events.</summary>
internal static class JsonStreamReader
{
    /// <summary>Large reads, because the state of a cluster takes megabytes.</summary>
    private static readonly StreamPipeReaderOptions PipeOptions = new(bufferSize: 64 << 10);

    internal static async IAsyncEnumerable<JsonElement> ReadAsync(Stream stream, [EnumeratorCancellation] CancellationToken stop)
    {
        var pipe = PipeReader.Create(stream, PipeOptions);
        var value = new PartialValue();
        try
        {
            while (true)
            {
                var result = await pipe.ReadAsync(stop);
                var buffer = result.Buffer;
                while (value.Take(ref buffer) is { } complete)
                    yield return complete;
                if (result.IsCompleted && !IsBlank(buffer))
                    throw new InvalidDataException("the daemon's stream ends within a JSON value");
                pipe.AdvanceTo(buffer.Start, buffer.End);
                if (result.IsCompleted)
                    yield break;
            }
        }
        finally
        {
            await pipe.CompleteAsync();
        }
    }

    /// <summary>
    /// The value at the start of the buffer. A large one comes in many chunks, and each is read once. Starting again with every chunk would
    /// take time that grows with the square of the size.
    /// </summary>
    private sealed class PartialValue
    {
        private JsonReaderState state;
        private long read;

        /// <summary>Cuts the value off the buffer; null: it is not complete yet.</summary>
        internal JsonElement? Take(ref ReadOnlySequence<byte> buffer)
        {
            var reader = new Utf8JsonReader(buffer.Slice(read), isFinalBlock: false, state);
            var isComplete = false;
            while (!isComplete && reader.Read())
                isComplete = reader.CurrentDepth == 0 && reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray);
            (state, read) = (reader.CurrentState, read + reader.BytesConsumed);
            if (!isComplete)
                return null;
            var complete = new Utf8JsonReader(buffer.Slice(0, read));
            buffer = buffer.Slice(read);
            (state, read) = (default, 0);
            return JsonElement.ParseValue(ref complete);
        }
    }

    private static bool IsBlank(ReadOnlySequence<byte> buffer)
    {
        foreach (var segment in buffer)
        {
            if (segment.Span.ContainsAnyExcept(" \r\n\t"u8))
                return false;
        }
        return true;
    }
}
