using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Model.Json;

/// <summary>Reads and writes the JSON of a <typeparamref name="T"/>.</summary>
/// <remarks>
/// An absent member keeps the value of its property's initialiser. Null is a value, and is set: a property for which a client can send null
/// replaces it in its accessor (<c>init =&gt; field = value ?? …</c>).
/// </remarks>
public sealed class JsonType<T>(JsonContext context, JsonContract contract)
{
    public JsonContext Context => context;

    public JsonContract Contract => contract;

    /// <returns>Null only for the text <c>null</c>.</returns>
    /// <exception cref="JsonException">The text is not the JSON of a <typeparamref name="T"/>; the message has path and position.</exception>
    public T? Read(ReadOnlySpan<byte> utf8) => (T?)contract.Parse(utf8);

    /// <inheritdoc cref="Read(ReadOnlySpan{byte})"/>
    public T? Read(string text) => Read(Encoding.UTF8.GetBytes(text));

    /// <inheritdoc cref="Read(ReadOnlySpan{byte})"/>
    public T? Read(JsonElement element) => Read(JsonMarshal.GetRawUtf8Value(element));

    public byte[] Write(T value) => context.Write(contract, value);

    public string WriteText(T value) => Encoding.UTF8.GetString(Write(value));

    public void Write(T value, IBufferWriter<byte> target) => context.Write(contract, value, target);
}
