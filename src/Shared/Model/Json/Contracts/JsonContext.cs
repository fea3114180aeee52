using System.Buffers;
using System.Collections.Concurrent;
using System.Text.Encodings.Web;
using System.Text.Json;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>The contracts of one format. Each is made when a value first needs it.</summary>
/// <param name="modify">Changes the members of an object's contract, once.</param>
public sealed class JsonContext(JsonOptions options, Action<Type, List<JsonMember>>? modify = null)
{
    private static readonly ConcurrentDictionary<int, JsonContext> Shared = new();

    private readonly ConcurrentDictionary<Type, JsonContract> contracts = new();

    public JsonWriterOptions WriterOptions { get; } = new()
    {
        Encoder = options.HasFlag(JsonOptions.MinimalEscaping) ? JavaScriptEncoder.UnsafeRelaxedJsonEscaping : null,
        Indented = options.HasFlag(JsonOptions.Indent),
        NewLine = "\n",
        SkipValidation = true,
    };

    /// <summary>Changes each string before it is written. Keys, ids, times and the names of enums stay as they are.</summary>
    public Func<string, string>? Rewrite { get; init; }

    /// <summary>Returns the contract of another context that writes this object with all that it contains, or null.</summary>
    public Func<object, JsonContract?>? Redirect { get; init; }

    /// <summary>Formats with the same options share their contracts.</summary>
    public static JsonContext For(JsonOptions options) => Shared.GetOrAdd((int)options, static key => new((JsonOptions)key));

    public bool Has(JsonOptions option) => (options & option) != JsonOptions.None;

    /// <summary>Returns the first contract that was made for the same type.</summary>
    public JsonContract Share(JsonContract contract) => contracts.GetOrAdd(contract.Type, contract);

    public JsonContract? Find(Type type) => contracts.TryGetValue(type, out var contract) ? contract : null;

    public byte[] Write(JsonContract contract, object? value)
    {
        using var buffer = new PooledBuffer(initialBytes: 4096);
        Write(contract, value, buffer);
        return buffer.Written.ToArray();
    }

    public void Write(JsonContract contract, object? value, IBufferWriter<byte> target)
    {
        using var writer = new Utf8JsonWriter(target, WriterOptions);
        contract.Write(writer, value);
    }

    internal void Modify(Type type, List<JsonMember> members) => modify?.Invoke(type, members);
}
