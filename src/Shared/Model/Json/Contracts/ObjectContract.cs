using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>A record, class or struct as a JSON object, by three generated functions.</summary>
/// <param name="describe">Lists the properties, in the order in which they are written.</param>
/// <param name="get">Returns the property with that index.</param>
/// <param name="create">Makes the object from a value for each property, and from whether the text has that member.</param>
public sealed unsafe class ObjectContract(
    JsonContext context, Type type, delegate*<JsonMember[]> describe, delegate*<object, int, object?> get,
    delegate*<ReadOnlySpan<object?>, ReadOnlySpan<bool>, object> create) : JsonContract(type)
{
    private const int StackValues = 24;

    private JsonMember[]? members;

    public IReadOnlyList<JsonMember> Members => Bound;

    public override object? Zero => Type.IsValueType ? field ??= CreateZero() : null;

    private JsonMember[] Bound => members ??= Bind();

    /// <summary>In any case, as Go's readers do.</summary>
    public JsonMember? Find(string name) => Array.Find(Bound, member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>The reader is on the token before the first name.</summary>
    internal object ReadMembers(ref Utf8JsonReader reader)
    {
        var all = Bound;
        var (onStack, presentOnStack) = (default(Values), default(Present));
        var values = all.Length <= StackValues ? onStack[..all.Length] : new object?[all.Length];
        var isPresent = all.Length <= StackValues ? presentOnStack[..all.Length] : new bool[all.Length];
        var next = 0;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var member = Match(ref reader, all, ref next);
            reader.Read();
            if (member is null || member.Is(MemberFacts.ReadOnly))
            {
                reader.Skip();
                continue;
            }

            var isNull = reader.TokenType == JsonTokenType.Null;
            values[member.Index] = isNull ? ReadNull(ref reader, member) : member.Contract.Read(ref reader);
            isPresent[member.Index] = !isNull || !member.Is(MemberFacts.NullAsAbsent);
        }

        foreach (var member in all)
        {
            if (member.Is(MemberFacts.Required) && !isPresent[member.Index])
                throw new JsonException($"the required property '{member.Name}' is missing");
            if (member.Default is { } value && !isPresent[member.Index])
                values[member.Index] = value;
        }

        return create(values, isPresent);
    }

    internal void WriteMembers(Utf8JsonWriter writer, object owner)
    {
        foreach (var member in Bound)
        {
            var value = member.GetValue(owner);
            if (!member.IsWritten(owner, value))
                continue;
            writer.WritePropertyName(member.EncodedName);
            member.Contract.Write(writer, value);
        }
    }

    protected override object ReadValue(ref Utf8JsonReader reader)
    {
        Expect(ref reader, JsonTokenType.StartObject);
        return ReadMembers(ref reader);
    }

    protected override void WriteValue(Utf8JsonWriter writer, object value)
    {
        if (context.Redirect?.Invoke(value) is { } other)
        {
            other.Write(writer, value);
            return;
        }

        writer.WriteStartObject();
        WriteMembers(writer, value);
        writer.WriteEndObject();
    }

    /// <summary>Sets every member, because a struct's default does not have the values of its initialisers.</summary>
    private object CreateZero()
    {
        var isPresent = new bool[Bound.Length];
        Array.Fill(isPresent, true);
        return create(new object?[Bound.Length], isPresent);
    }

    private JsonMember[] Bind()
    {
        List<JsonMember> listed = [.. describe()];
        for (var index = 0; index < listed.Count; index++)
            listed[index].Bind(context, index, get);
        context.Modify(Type, listed);
        return [.. listed];
    }

    /// <param name="next">Where the search begins: orch's own texts have the members in order.</param>
    private JsonMember? Match(ref Utf8JsonReader reader, JsonMember[] all, ref int next)
    {
        var name = reader.ValueIsEscaped ? Encoding.UTF8.GetBytes(ReadString(ref reader)) : reader.ValueSpan;
        for (var tried = 0; tried < all.Length; tried++)
        {
            if (next >= all.Length)
                next = 0;
            var member = all[next++];
            if (member.Utf8Name.Length == name.Length && name.SequenceEqual(member.Utf8Name))
                return member;
        }

        foreach (var member in context.Has(JsonOptions.IgnoreCase) ? all : [])
        {
            if (Ascii.EqualsIgnoreCase(name, member.Utf8Name))
                return member;
        }

        return null;
    }

    private object? ReadNull(ref Utf8JsonReader reader, JsonMember member) =>
        member.Is(MemberFacts.NullAsAbsent) ? null
        : context.Has(JsonOptions.RefuseNull) && !member.Is(MemberFacts.Nullable) ? throw new JsonException("the value must not be null")
        : member.Contract.Read(ref reader);

    [InlineArray(StackValues)]
    private struct Values
    {
        private object? first;
    }

    [InlineArray(StackValues)]
    private struct Present
    {
        private bool first;
    }
}
