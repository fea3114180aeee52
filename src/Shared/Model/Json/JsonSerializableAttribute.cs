using System.Diagnostics;

#pragma warning disable IDE0130 // the generator finds the attribute by this name
namespace System.Text.Json.Serialization;
#pragma warning restore IDE0130

/// <summary>
/// Takes the place of the framework's attribute in this project. The generator reads it, but the assembly does not contain it. A stored
/// attribute would make the native compiler keep the contract of every listed type, also of the messages between nodes (1.5 MB).
/// </summary>
[Conditional("NEVER")]
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
internal sealed class JsonSerializableAttribute(Type type) : Attribute
{
    public Type Type => type;
}
