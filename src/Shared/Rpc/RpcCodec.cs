using System.Buffers;
using System.Text.Json;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Rpc;

/// <summary>Writes a message as bytes and reads it back.</summary>
public abstract class RpcCodec<T>
{
    public abstract void Write(T value, IBufferWriter<byte> target);

    /// <summary>
    /// Reads a message. Throws <see cref="FormatException"/> or <see cref="JsonException"/> for invalid bytes. The bytes are valid only
    /// during the call.
    /// </summary>
    public abstract T Read(ReadOnlySequence<byte> bytes);
}

/// <summary>Writes a message as JSON.</summary>
public sealed class JsonCodec<T>(JsonType<T> type) : RpcCodec<T>
{
    public override void Write(T value, IBufferWriter<byte> target) => type.Write(value, target);

    public override T Read(ReadOnlySequence<byte> bytes) =>
        type.Read(bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray()) ?? throw new JsonException("the message is null");
}

/// <summary>Passes bytes on unchanged.</summary>
public sealed class BytesCodec : RpcCodec<ReadOnlyMemory<byte>>
{
    public static readonly BytesCodec Instance = new();

    public override void Write(ReadOnlyMemory<byte> value, IBufferWriter<byte> target) => target.Write(value.Span);

    public override ReadOnlyMemory<byte> Read(ReadOnlySequence<byte> bytes) => bytes.ToArray();
}
